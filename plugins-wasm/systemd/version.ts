import { Host } from "../../plugin-pdk/assemblyscript/mod";
import { probe } from "../_shared/probe";
import { systemctl } from "./unit_state";

/**
 * Returns the systemd version, such as 252, or 0 if it is unknown.
 *
 * The version is not cached, because systemd can be upgraded while the agent runs.
 */
export function managerVersion(host: Host): i32 {
  const result = probe(systemctl(host, ["show", "--property=Version", "--"]));
  if (!result.isOk) return 0;
  const text = result.stdout.trim();
  let version = 0;
  // The output looks like `Version=252.39-1~deb12u2`, sometimes with a `v` before the number.
  for (let i = text.indexOf("=") + 1; i < text.length; i++) {
    const code = text.charCodeAt(i);
    const isDigit = code >= 0x30 && code <= 0x39;
    if (isDigit) version = version * 10 + (code - 0x30);
    else if (version > 0) break;
  }
  return version;
}
