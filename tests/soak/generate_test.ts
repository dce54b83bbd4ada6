import { doesNotMatch, equal, match, ok } from "node:assert/strict";
import { parseTranscript } from "../lab/transcript.ts";
import { generateSoak, type SoakOptions } from "./generate.ts";
import { storages } from "./storages.ts";

/** Returns the text of each operation after the first deploy. */
function stepsOf(options: SoakOptions): string[] {
  return generateSoak(options).split("\n\n").slice(3, -1);
}

const isChange = (step: string): boolean => /soak (changed|ends-checks)/.test(step);

Deno.test("a long soak scenario parses, and has every operation and fault", () => {
  const text = generateSoak({ seed: 1, operations: 400 });
  equal(parseTranscript(text).entries.length, text.match(/^(h\d|lab>)/gm)!.length);
  const kinds =
    "crash,bad-migration,bad-build,roll back,scale,secret,move,drain,back up,restore,redeploy,Ctrl-C,at once," +
    "agent,container,power,partitioned,hangs,full,starved,upgrade,confined,restriction,move the state,point in time";
  for (const kind of kinds.split(",")) match(text, new RegExp(`# Operation .*${kind}`));
});

Deno.test("a shorter scenario replays the start of a longer one", () => {
  for (const onlyChanges of [undefined, []]) {
    const steps = (operations: number) =>
      generateSoak({ seed: 7, operations, onlyChanges }).split("\n\n").slice(1, -1).join();
    ok(steps(40).startsWith(steps(12)));
  }
});

Deno.test("a quarter of the operations are changes by an administrator, and four consecutive seeds have every kind", () => {
  const kinds =
    "flushes,forwarding,aardvark,UDP server,podman is reset,another address,replicas start,name server," +
    "FORWARD policy,VPN,/tmp,times out,time zone,read-only,reinstalled,clone,all packets in,TCP in,UDP in,VRRP in,HTTPS in," +
    "replicas' ports in,agents' ports in,containers in,overlay in,DNS in,bridges in";
  for (const first of [0, 1, 2, 1000]) {
    const changes = [first, first + 1, first + 2, first + 3].flatMap((seed) =>
      stepsOf({ seed, operations: 40 }).filter(isChange)
    );
    equal(changes.length, 40);
    for (const kind of kinds.split(",")) {
      match(changes.join("\n"), new RegExp(`# Operation .*${kind}`));
    }
  }
});

Deno.test("the rules use every table and hook, match no address, and meet ordinary operations", () => {
  const text = stepsOf({ seed: 2, operations: 300, onlyChanges: ["rule"] }).join("\n");
  const places = {
    "nftables netdev": "ingress",
    "nftables (filter|raw|mangle)": "prerouting input forward output postrouting",
    "iptables filter": "input forward output",
    "iptables raw": "prerouting output",
    "iptables mangle": "prerouting input forward output postrouting",
  };
  for (const [table, hooks] of Object.entries(places)) {
    for (const hook of hooks.split(" ")) {
      match(text, new RegExp(`# Operation .* in ${table} ${hook}`));
    }
  }
  for (const verdict of ["drops", "rejects", "resets"]) {
    match(text, new RegExp(`, while h\\d ${verdict}`));
  }
  doesNotMatch(text, /^h\d# (nft|iptables) .*\d+\.\d+\.\d+/m);
});

Deno.test("a change is judged on another host, and may restart programs only if it breaks them itself", () => {
  for (const step of stepsOf({ seed: 2, operations: 120, onlyChanges: [] })) {
    ok(isChange(step), step);
    doesNotMatch(step, /^(h\d)# soak judge \1/m);
    const isFiltered = /# Operation .* in (nf|ip)tables/.test(step);
    const breaksChecks = isFiltered && !/"lo"| lo /.test(step);
    if (!breaksChecks && !/podman is reset|another address|reinstalled|\/tmp is/.test(step)) {
      doesNotMatch(step, /disturbs=/);
    }
  }
});

Deno.test("a released executable meets no change, and a host that stores the state is not replaced", () => {
  ok(!stepsOf({ seed: 2, operations: 40, release: "668a9da2" }).some(isChange));
  const steps = stepsOf({ seed: 2, operations: 30, onlyChanges: [], storage: storages.glusterfs });
  doesNotMatch(steps.join("\n"), /lab> replace/);
});
