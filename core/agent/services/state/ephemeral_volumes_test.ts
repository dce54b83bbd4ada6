import { doesNotMatch, match } from "node:assert/strict";
import { problemInComposeTerms } from "../../../base/mod.ts";
import { ephemeralVolumeWarnings } from "./ephemeral_volumes.ts";

Deno.test("the warning about an image's volume names only compose settings for a compose project", () => {
  const [warning] = ephemeralVolumeWarnings([["db-0", { unkept: ["/data"] }]]);
  const { fix, why } = problemInComposeTerms(warning);
  match(fix, /add NAME:\/data to the service's "volumes"/);
  doesNotMatch(why + fix, /Directory/);
});
