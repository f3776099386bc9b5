// Declares `quorate query`. `run-query.ts` runs it.
import type { CommandRow, LoadModule } from "./command-table.ts";
import { type QueryFlags, queryOptions } from "./query-options.ts";

export const createQueryRow = (loadModule: LoadModule): CommandRow<QueryFlags> => ({
  usage: "query <sql>",
  description: "run SQL over tables whose fragments are at several sites",
  helpText: `The --tables file declares the tables, their rows and their fragments. The sites are simulated: each
is a schema of one embedded PostgreSQL, and sees only its own fragments. For that, add the package
@electric-sql/pglite to your project.

Examples:
  quorate query "select count(*) from orders" --tables shop.json
  quorate query "select name, amount from customers join orders on customer = customers.id" --tables shop.json --explain

Exit status:
  0  the answer is on stdout
  2  an error in the tables, the query or the options`,
  options: queryOptions,
  load: async () => {
    const { queryCommand } = await import("./run-query.ts");
    return (args, flags) => queryCommand(args, flags, loadModule);
  },
});
