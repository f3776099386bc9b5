/** A mistake in the tables or in a query. The message is for the user. */
export class QueryError extends Error {
  override name = "QueryError";
}
