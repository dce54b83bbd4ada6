import { fail, visibleLine } from "../../../../base/mod.ts";
import type { Processes } from "../../../../ports/mod.ts";
import { dnsValueOf } from "../../../../trust/mod.ts";
import { askUpkeep } from "../../../runtime/members/ask_peer.ts";
import type { MembersContext } from "../../../runtime/members/members_context.ts";
import type { Proof, Prover } from "./acme_client.ts";
import type { ChallengeServer } from "./challenge_server.ts";

/** The timeout of `dns_command`, which waits until its DNS record has propagated. */
const dnsMsMax = 10 * 60_000;

/** Solves HTTP-01 challenges on all `hosts`, because a name may resolve to any of them. One working host is enough. */
export function httpProver(
  context: MembersContext,
  server: ChallengeServer,
  { hosts, port }: { readonly hosts: readonly string[]; readonly port: number },
): Prover {
  const tell = (proofs: readonly Proof[], isShown: boolean) => {
    const answers = proofs.map((each) => [each.token, isShown ? each.authorization : null]);
    const challenges = { port, answers: Object.fromEntries(answers) };
    return Promise.allSettled(
      hosts.map((host) =>
        host === context.host
          ? server.change(challenges)
          : askUpkeep(context, host, { ask: "challenges", challenges }, "answer the ACME server")
      ),
    );
  };
  return {
    type: "http-01",
    fix:
      `Check that each name leads to one of ${hosts.join(", ")}, and that port 80 is open there` +
      (port === 80 ? "" : ` and passes /.well-known/acme-challenge/ on to port ${port}`),
    async show(proofs) {
      const results = await tell(proofs, true);
      if (results.every((each) => each.status === "rejected")) throw results[0].reason;
    },
    hide: async (proofs) => void await tell(proofs, false),
  };
}

/** Solves DNS-01 challenges with the template's `dns_command`. */
export function dnsProver(
  processes: Pick<Processes, "run">,
  { argv, env, signal }: {
    readonly argv: readonly string[];
    readonly env: Readonly<Record<string, string>>;
    readonly signal: AbortSignal;
  },
): Prover {
  const run = async (verb: string, { name, authorization }: Proof) => {
    const words = [...argv, verb, `_acme-challenge.${name}`, await dnsValueOf(authorization)];
    return await processes.run({ argv: words, env, timeoutMs: dnsMsMax }, signal);
  };
  return {
    type: "dns-01",
    fix: 'Let "dns_command" end only once all name servers serve the record',
    async show(proofs) {
      for (const proof of proofs) {
        const { exit, failure, stderr } = await run("add", proof);
        if (exit === 0) continue;
        const said = visibleLine(stderr.trim().split("\n").at(-1)!);
        fail("TRUST_ACME", {
          what: `Cannot add the record for ${proof.name} to DNS`,
          why: failure ?? `The command ended with exit code ${exit}${said && `: ${said}`}`,
          fix: 'Check "dns_command": any host of the certificate\'s users may run it',
        });
      }
    },
    async hide(proofs) {
      for (const proof of proofs) await run("remove", proof);
    },
  };
}
