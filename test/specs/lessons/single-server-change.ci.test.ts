import * as singleServerChange from "../../../specs/lessons/single-server-change.instances.ts";
import { testProtocol } from "../test-protocol.ts";

testProtocol(singleServerChange);
