/** An error in the declared tables, their rows or a query. The message is meant for the user. */
export class QueryError extends Error {
  override name = "QueryError";
}
