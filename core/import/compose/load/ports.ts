import { compareStrings } from "../../../base/mod.ts";
import type { YamlMap, YamlScalar } from "../../../yaml/mod.ts";
import type { Diagnostics } from "./diagnostics.ts";
import { defaultAt, recordAt, textAt } from "./nodes.ts";
import { isIpAddress } from "./quantities.ts";
import {
  convertScalar,
  cutScalar,
  hasUnsetUse,
  scalarText,
  sliceScalar,
  splitScalar,
} from "./scalars.ts";

/** Expands `[[IP:]PUBLISHED:]TARGET[/PROTOCOL]` to the long syntax, with one map for each port of a range. */
export function expandPort(port: YamlScalar, diagnostics: Diagnostics): YamlMap[] {
  const reject = (reason: string): YamlMap[] => {
    const what = `The port "${scalarText(port)}" ${reason}`;
    const fix = 'Write [[IP:]PUBLISHED:]TARGET[/PROTOCOL], such as "8080:80"';
    diagnostics.reject("ignored-value", { at: port, what, fix });
    return [];
  };
  const isPending = (part?: YamlScalar): boolean => diagnostics.allowMissing && hasUnsetUse(part);
  const parts = splitScalar(port, ":");
  const [target, protocol] = cutScalar(parts.at(-1)!, "/");
  const published = parts.at(-2);
  const address = parts.length > 2 ? hostAddress(port) : undefined;
  if (!/^(tcp|udp|sctp|)$/i.test(textAt(protocol))) return reject("has an unknown protocol");
  if (textAt(address) !== "" && !isIpAddress(textAt(address)) && !isPending(address)) {
    return reject("has an invalid IP address");
  }
  const longSyntax = (target: YamlScalar, published: YamlScalar | undefined): YamlMap =>
    recordAt({
      mode: defaultAt("ingress", port),
      host_ip: address?.value || isPending(address) ? address : undefined,
      target,
      published: published?.value || isPending(published) ? published : undefined,
      protocol: protocol?.value
        ? convertScalar(protocol, scalarText(protocol).toLowerCase())
        : defaultAt("tcp", port),
    }, port);
  const targets = parseRange(scalarText(target));
  if (!targets && isPending(target)) return [longSyntax(target, published)];
  if (!targets || targets.first === 0) return reject("has an invalid container port");
  const hosts = published?.value ? parseRange(scalarText(published)) : undefined;
  if (published?.value && !hosts) return reject("has an invalid published port");
  if (hosts && targets.count > 1 && hosts.count !== targets.count) {
    return reject("has two ranges of different sizes");
  }
  // Each port has a target, a published port and a protocol.
  diagnostics.addValues(3 * targets.count, port);
  const hostRangeEnd = hosts && hosts.count > targets.count
    ? `-${hosts.first + hosts.count - 1}`
    : "";
  return Array.from({ length: targets.count }, (_, index) =>
    longSyntax(
      convertScalar(target, BigInt(targets.first + index)),
      hosts ? convertScalar(published!, `${hosts.first + index}${hostRangeEnd}`) : published,
    )).sort((a, b) => compareStrings(textAt(a, "target"), textAt(b, "target")));
}

/** Returns the text before the last two colons, without the brackets of an IPv6 address. */
function hostAddress(port: YamlScalar): YamlScalar {
  const text = scalarText(port);
  const end = text.lastIndexOf(":", text.lastIndexOf(":") - 1);
  const margin = text[0] === "[" && text[end - 1] === "]" ? 1 : 0;
  return sliceScalar(port, margin, end - margin);
}

function parseRange(text: string): { first: number; count: number } | undefined {
  const match = /^(\+?\d+)(?:-(\+?\d+))?$/.exec(text);
  if (!match) return undefined;
  const [first, last] = [Number(match[1]), Number(match[2] ?? match[1])];
  return first <= last && last <= 65535 ? { first, count: last - first + 1 } : undefined;
}
