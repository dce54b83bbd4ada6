import { deepEqual } from "node:assert/strict";
import { syntaxIn } from "./build_syntax.ts";

const found = (...lines) =>
  [...syntaxIn(lines.join("\r\n"), "Dockerfile")].map(({ line, name }) => `${line} ${name}`);

Deno.test("BuildKit syntax is found across continued lines and comments", () => {
  deepEqual(
    found(
      "FROM a",
      "copy --from=b \\",
      "# why",
      "\t--link . /",
      "RUN <<-'END'",
      "COPY --parents a b",
      "END",
      "ADD https://a.test/b.git /",
    ),
    ["2 --link", "5 here-documents", "8 ADD from Git"],
  );
});

Deno.test("a command's own options and operators are no BuildKit syntax", () => {
  deepEqual(
    found(
      "RUN tool --network=host --link $((1<<n)) <<< text",
      "# COPY --link . /",
      "COPY --chmod=755 a b",
    ),
    [],
  );
});
