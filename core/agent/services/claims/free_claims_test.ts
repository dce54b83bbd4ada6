import assert from "node:assert/strict";
import {
  type AgentProcess,
  SimulatedHost,
} from "../../../../tests/support/simulation/simulated_host.ts";
import { deployHello } from "../../../../tests/support/simulation/simulated_service.ts";
import type { AgentContext } from "../../runtime/context/agent_context.ts";
import { freeTakenClaims } from "./free_claims.ts";

function claims(host: SimulatedHost): string[] {
  return Object.keys(host.files()).filter((path) =>
    path.startsWith("/state/hosts/alpha/claims/tcp/") && !path.includes("/.")
  ).map((path) => path.slice(path.lastIndexOf("/") + 1));
}

async function deploy(host: SimulatedHost, life: AgentProcess, port: number): Promise<void> {
  const { answer, end } = await deployHello(host, life, { port: { port } });
  assert.deepEqual(answer.problems, []);
  assert.equal(end?.kind, "settled");
}

Deno.test("freeReplacedClaims() frees the old port once the instance is ready on its new port", async () => {
  const host = await SimulatedHost.seeded();
  const life = await host.start();
  await deploy(host, life, 9001);
  assert.deepEqual(claims(host), ["9001"]);
  await deploy(host, life, 9002);
  assert.deepEqual(claims(host), ["9002"]);
  await deploy(host, life, 9001);
  assert.deepEqual(claims(host), ["9001"]);
  await life.stop();
});

Deno.test("freeReplacedClaims() keeps the old port while the instance is not ready on its new port", async () => {
  const host = await SimulatedHost.seeded({
    program: (_argv, env) => env.PORT === "9002" ? { exitsAfterMs: 10, exitCode: 3 } : {},
  });
  const life = await host.start();
  await deploy(host, life, 9001);
  const { end } = await deployHello(host, life, { port: { port: 9002 } });
  assert.equal(end?.kind, "failed");
  assert.deepEqual(claims(host), ["9001", "9002"]);
  await life.stop();
});

Deno.test("freeTakenClaims() returns a claim that was handed over, and frees only new claims", async () => {
  const calls: string[] = [];
  const port = { id: "http-0", host: "alpha", epoch: 1, want: "running" };
  const instances = [{ ...port, claims: [{ kind: "tcp", key: "9001" }] }];
  const store = {
    graph: () => ({ newest: () => ({ spec: { instances } }) }),
    claims: () => ({
      take: (_: string, key: string, { instance }: { instance: string }) =>
        calls.push(`give ${key} to ${instance}`),
      free: (_: string, key: string) => calls.push(`free ${key}`),
    }),
  };
  const ref = { namespace: "default", service: "shop" };
  const holder = { ...ref, instance: "www-0", epoch: 1, at: "", attempt: "1" };
  const taken = ["9001", "9002", "9003"].map((key) => (
    { kind: "tcp", key, host: "alpha", holder, isHandedOver: key !== "9003" }
  ));
  await freeTakenClaims({ store } as unknown as AgentContext, ref, taken);
  assert.deepEqual(calls, ["give 9001 to http-0", "free 9003"]);
});
