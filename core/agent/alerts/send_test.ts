import { deepEqual, equal, match } from "node:assert/strict";
import type { HttpAnswer } from "../../ports/mod.ts";
import { messageOf } from "./message.ts";
import { delivered, emptyOutbox, withNews } from "./outbox.ts";
import { send } from "./send.ts";

const news = {
  kind: "begun" as const,
  cause: "a",
  at: "now",
  title: "wéb failed",
  lines: ["<!channel>"],
};
const message = messageOf({ news: [news] }, { cluster: "home", host: "alpha" });

async function sent(receiver: object, answer: HttpAnswer = { status: 200, body: "" }) {
  const asked = {
    url: "",
    body: "",
    stdin: "",
    argv: [],
    headers: { authorization: "", title: "" },
  };
  const note = <T>(
    what: object,
    result: T,
  ) => (Object.assign(asked, what), Promise.resolve(result));
  const why = await send(
    {
      http: { request: (request) => note(request, answer) },
      processes: {
        which: () => Promise.resolve(undefined),
        run: (command) => note(command, { exit: 0, stdout: "", stderr: "", truncated: false }),
      },
    },
    { name: "ops", ...receiver },
    message,
  );
  return { ...asked, why };
}

Deno.test("send() posts in the form that the address has", async () => {
  const slack = await sent({ webhook: "https://hooks.slack.com/services/KEY" });
  match(JSON.parse(slack.body).text, /^\*\[home\] wéb failed\*\n[^]*&lt;!channel&gt;/);
  const ntfy = await sent({ webhook: "https://me:p%40ss@ntfy.example.org/topic" });
  deepEqual([ntfy.url, ntfy.body], ["https://ntfy.example.org/topic", message.text]);
  equal(ntfy.headers.authorization, `Basic ${btoa("me:p@ss")}`);
  match(ntfy.headers.title, /^=\?UTF-8\?B\?[ -~]+$/);
  deepEqual(JSON.parse((await sent({ webhook: "http://example.org/" })).body).news, [news]);
});

Deno.test("send() says why it has failed, without the path of a webhook", async () => {
  const webhook = "https://example.org/KEY";
  equal((await sent({ webhook }, { status: 302, body: "" })).why, "example.org answered 302");
  equal((await sent({ webhook }, { failure: `no ${webhook}` })).why, "example.org: no …");
});

Deno.test("send() gives sendmail its addresses as arguments", async () => {
  const { argv, stdin } = await sent({ mail: ["a@x", "b@x"], from: "c@x" });
  deepEqual(argv, ["/usr/sbin/sendmail", "-oi", "-f", "c@x", "--", "a@x", "b@x"]);
  match(stdin, /^From: c@x\nTo: a@x, b@x\nSubject: =\?UTF-8[^]*\n\nNew: wéb failed/);
});

Deno.test("an outbox keeps what came while it was sent, and counts what it has no room for", () => {
  const some = (count: number) =>
    Array.from({ length: count }, (_, at) => ({ ...news, cause: `${at}` }));
  const taken = withNews(emptyOutbox, some(499), 0);
  const now = withNews(taken, some(3), 0);
  deepEqual([now.news.length, now.dropped], [500, 2]);
  deepEqual(delivered(now, taken, "now").news, some(3));
});
