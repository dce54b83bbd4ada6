import { deepEqual, equal } from "node:assert/strict";
import type { Clock } from "../../../../ports/mod.ts";
import type { ReceiverSpec } from "../../../../store/mod.ts";
import {
  AlertDispatcher,
  type DeliveryContent,
  forNamespace,
  noAlerts,
} from "./alert_dispatcher.ts";

/** Returns a function that advances the clock while one cause affects the given nodes, and returns the deliveries. */
function bookFor(receiver: ReceiverSpec) {
  let [nowMs, alerts] = [0, noAlerts];
  const sent: DeliveryContent[] = [];
  const book = new AlertDispatcher({
    clock: { nowMs: () => nowMs, monotonicMs: () => nowMs } as Clock,
    host: "alpha",
    change: (decide) => Promise.resolve(void (alerts = decide(alerts) ?? alerts)),
    send: (_, content) => Promise.resolve(void sent.push(content)),
  });
  return async (minutes: number, ...nodes: string[]): Promise<DeliveryContent[]> => {
    const causes = nodes.length > 0 ? [{ id: "a", title: "failed", lines: [], nodes }] : [];
    for (let step = 0; step < minutes * 6; step++, nowMs += 10_000) {
      const seen = ["shop", "blog"].flatMap((name) =>
        causes.map((each) => forNamespace(name, { ...each, title: `failed in ${name}` }))
      );
      await book.record([...causes, ...seen], [receiver]);
      await book.deliver([receiver], false);
    }
    return sent.splice(0);
  };
}

Deno.test("a newly affected node is reported, and is reported again if it fails after a recovery", async () => {
  const pass = bookFor({ name: "ops" });
  const lines = async (minutes: number, ...nodes: string[]) =>
    (await pass(minutes, ...nodes)).flatMap(({ news }) =>
      news.map((each) => [each.kind, ...each.lines])
    );
  const joined = [["begun", "The problem now also affects prod/web"]];
  deepEqual(await lines(5, "staging/web"), [["begun"]]);
  deepEqual(await lines(1, "prod/web", "staging/web"), joined);
  deepEqual([await lines(3, "staging/web"), await lines(3, "prod/web", "staging/web")], [[], []]);
  deepEqual(await lines(11, "staging/web"), []);
  deepEqual(await lines(1, "prod/web", "staging/web"), joined);
});

Deno.test("Alertmanager gets the firing causes every minute, until they end", async () => {
  const pass = bookFor({ name: "ops", form: "alertmanager" });
  await pass(30, "shop/web");
  deepEqual(
    (await pass(10, "shop/web")).map(({ firing }) => firing[0].nodes),
    Array(10).fill(["shop/web"]),
  );
  deepEqual((await pass(30)).at(-1)!.firing, []);
  equal((await pass(30)).length, 0);
});

Deno.test("the receiver of a namespace gets only the causes that the namespace sees", async () => {
  const [{ news, firing }] = await bookFor({ name: "team", namespace: "shop" })(1, "shop/app/web");
  deepEqual([...news, ...firing].map(({ title }) => title), ["failed in shop", "failed in shop"]);
});
