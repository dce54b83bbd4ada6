import { Item, panic } from "../../plugin-pdk/assemblyscript/mod";

const names = ["ns", "us", "ms", "s", "m", "h", "d"];
const milliseconds: f64[] = [0.000001, 0.001, 1, 1_000, 60_000, 3_600_000, 86_400_000];

/** Returns a duration property such as `1.5 s` in milliseconds, or `otherwiseMs` if the property is not set. */
export function durationMs(item: Item, name: string, otherwiseMs: i64): i64 {
  const text = item.properties.textOr(name, "");
  if (text.length == 0) return otherwiseMs;
  const words = text.split(" ");
  const amount = parseFloat(words[0]);
  const at = names.indexOf(words.length == 2 ? words[1] : "");
  if (isNaN(amount) || amount < 0 || at < 0) {
    panic(`${item.id}: ${name} must be a duration such as "1.5 s", found "${text}"`);
  }
  return Math.ceil(amount * milliseconds[at]) as i64;
}
