import { fail } from "../../../base/mod.ts";
import type { AgentFlags } from "../../client/with_agent.ts";
import { parseContext } from "../../context.ts";
import type { CliEnvironment, DashboardOptions } from "../../environment.ts";
import { readFile } from "../../files/user_files.ts";

/** The password replaces a random token, and anyone who reaches the proxy can try to guess it. */
const passwordCharactersMin = 16;

/** Reads the password of `--password-file`. Returns `undefined` without that option. */
export async function readLogin(
  env: CliEnvironment,
  flags: AgentFlags & { readonly passwordFile?: string; readonly behindProxy?: string },
): Promise<DashboardOptions["login"]> {
  const { passwordFile, behindProxy, root } = flags;
  if (passwordFile === undefined) return undefined;
  const name = env.context ?? env.selectedContext(root);
  const context = name === undefined ? undefined : await env.contexts.read(name);
  if (behindProxy === undefined || context === undefined) {
    fail("CLI_USAGE", {
      what: "The option --password-file needs --behind-proxy and a read-only context",
      fix:
        "Usage: khutulun --context NAME dashboard --listen ADDRESS --behind-proxy https://NAME --password-file FILE",
    });
  }
  const password = new TextDecoder().decode(await readFile(env, passwordFile)).replace(
    /\r?\n$/,
    "",
  );
  if ([...password].length < passwordCharactersMin || /[\r\n]/.test(password)) {
    fail("CLI_FILE", {
      what: `Cannot use the password in "${passwordFile}"`,
      why: `The password must be one line of at least ${passwordCharactersMin} characters`,
      fix: "Set a longer password, such as the output of: head -c 18 /dev/urandom | base64",
    });
  }
  return { password, pepper: parseContext(context, name!).privateKey, clock: env };
}
