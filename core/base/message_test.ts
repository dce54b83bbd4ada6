import { deepEqual, equal } from "node:assert/strict";
import { inComposeTerms, problemInComposeTerms, theTemplate } from "./compose_terms.ts";
import { asSentence, message, messageOf, suggest, withParts } from "./message.ts";
import { problem } from "./problem.ts";
import { Redactor } from "./redactor.ts";

const fix = message("Correct ", theTemplate, ". See: ", suggest("why shop"));
const failure = problem("PLAN_POLICY", { what: "Cannot", fix });

Deno.test("a problem has complete plain text, and its commands and settings as data", () => {
  deepEqual(JSON.parse(JSON.stringify(failure)), {
    code: "PLAN_POLICY",
    severity: "error",
    what: "Cannot",
    fix: "Correct the template. See: khutulun why shop",
    parts: {
      fix: [
        "Correct ",
        { template: "the template", compose: "the compose file" },
        ". See: ",
        { command: "why shop" },
      ],
    },
  });
  equal("parts" in problem("PLAN_POLICY", { what: message("Can", "not") }), false);
});

Deno.test("compose terms replace the settings of a problem and its cause, and no quoted text", () => {
  const log = 'Its log: cannot parse the template of policy "web-copies" in its arguments';
  const outer = problem("PLAN_POLICY", { what: log, why: log, fix: log, cause: failure });
  const { cause, ...shown } = problemInComposeTerms(outer);
  deepEqual([shown.what, shown.why, shown.fix], [log, log, log]);
  equal(cause.fix, "Correct the compose file. See: khutulun why shop");
  deepEqual(cause.parts.fix, ["Correct the compose file. See: ", { command: "why shop" }]);
  equal(inComposeTerms(asSentence(message(theTemplate, " is wrong"))), "The compose file is wrong");
});

Deno.test("the parts of a replaced text are ignored", () => {
  const replaced = { ...failure, fix: "Wait" };
  equal(messageOf(replaced, "fix"), "Wait");
  equal(problemInComposeTerms(replaced).fix, "Wait");
  equal("parts" in withParts(replaced), false);
});

Deno.test("redaction removes a secret from the parts too, and the parts stay valid", () => {
  const secret = withParts({ fix: message("Not hun", "ter22: ", suggest("why hunter22")) });
  const redacted = new Redactor(["hunter22"]).view(secret);
  deepEqual(messageOf(redacted, "fix").parts, ["Not [redacted]: ", { command: "why [redacted]" }]);
});
