// Each deprecated type is still exported, and equals its replacement. The compiler checks this file.
import type * as quorate from "../../checker/index.ts";
import type * as conformance from "../../checker/testing/protocol/conformance.ts";
import type * as database from "../../impl/entries/database.ts";
import type * as kit from "../../impl/entries/kit.ts";
import type * as queries from "../../impl/entries/queries.ts";

type State = { count: quorate.Domain<number> };
type Schema = kit.Schema;

declare const assertSame: <A, B>(isSame: [A, B] extends [B, A] ? true : false) => void;

assertSame<quorate.Wrong<1, 2>, quorate.ExplorationViolation<1, 2>>(true);
assertSame<quorate.Why, quorate.ViolationExplanation>(true);
assertSame<quorate.Because, quorate.QuantifierResult>(true);
assertSame<quorate.Part, quorate.FalseSubexpression>(true);
assertSame<quorate.Strength, quorate.SpecCoverage>(true);
assertSame<quorate.Stop, quorate.StopReason>(true);
assertSame<quorate.Glimpse<State>, quorate.PartialView<State>>(true);
assertSame<quorate.Happened, quorate.ImplementationStep>(true);
assertSame<quorate.Seen<State>, quorate.GuardState<State>>(true);
assertSame<quorate.Among<1>, quorate.ParameterValues<1>>(true);
assertSame<quorate.Flight<1>, quorate.InFlightMessages<1>>(true);
assertSame<quorate.Drawn<1>, quorate.MessageParameter<1>>(true);
assertSame<kit.Mistake<Schema, 1>, kit.ProtocolMutation<Schema, 1>>(true);
assertSame<kit.Given<{ key: kit.z.ZodString }>, kit.CommandInput<{ key: kit.z.ZodString }>>(true);
assertSame<kit.Started<Schema, 1>, kit.StartedNode<Schema, 1>>(true);
assertSame<conformance.Table<Schema, 1, 2>, conformance.ConformanceTable<Schema, 1, 2>>(true);
assertSame<conformance.Scene<Schema>, conformance.RowContext<Schema>>(true);
assertSame<conformance.Mutant<Schema, 1>, conformance.ProtocolMutant<Schema, 1>>(true);
assertSame<database.Wanted, database.ListOptions>(true);
assertSame<database.Reason, database.AbortReason>(true);
assertSame<queries.Ran, queries.ExecutedStatement>(true);
