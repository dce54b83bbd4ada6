import assert from "node:assert/strict";
import { eventually } from "../../support/eventually.ts";
import { testWith } from "../../support/needs.ts";
import { runInTerminal, type TerminalResult } from "../../support/system/scripted_terminal.ts";
import { RealAgent } from "../../support/system/real_agent.ts";
import { requiredStep } from "../../support/system/required_step.ts";

const template = `
tosca_definitions_version: tosca_2_0
imports: [{ profile: "org.khutulun:1.0" }]
service_template:
  node_templates:
    web:
      type: Process
      properties:
        command: [sleep, "100000"]
        environment: { GREETING: hello }
`;

/** Runs `service exec` in a pseudo-terminal, driven by `script`. */
function play(agent: RealAgent, args: readonly string[], script: string): Promise<TerminalResult> {
  return runInTerminal({
    argv: agent.argvOf(["service", "exec", ...args]),
    env: { ...agent.environment, TERM: "vt220" },
    script: script.split("\n"),
  });
}

testWith(
  ["python3"],
  "service exec at a terminal behaves like a local terminal session",
  async (context) => {
    await RealAgent.withRunning(async (agent) => {
      const path = await agent.write("shop/shop.yaml", template);
      assert.equal((await agent.run(["service", "deploy", "shop", path])).code, 0);

      await requiredStep(
        context,
        "size, TERM, environment and exit code are forwarded",
        async () => {
          const { said, code, restored } = await play(
            agent,
            ["-it", "shop", "web-0", "--", "sh"],
            [
              String.raw`type stty size; echo "<$TERM $GREETING>"\r`,
              "wait 40 120",
              "wait <vt220 hello>",
              "size 12 34",
              String
                .raw`type until [ "$(stty size)" = "12 34" ]; do sleep 0.05; done; echo resi""zed\r`,
              "wait resized",
              String.raw`type exit 7\r`,
            ].join("\n"),
          );
          assert.deepEqual([code, restored], [7, true], said);
        },
      );
      await requiredStep(context, "a resize sends SIGWINCH to the running program", async () => {
        const program =
          "trap 'stty size; exit 5' WINCH; echo wait''ing; while :; do sleep 0.01; done";
        const { said, code } = await play(
          agent,
          ["-it", "shop", "web-0", "--", "sh", "-c", program],
          "wait waiting\nsize 21 43\nwait 21 43",
        );
        assert.equal(code, 5, said);
      });
      await requiredStep(
        context,
        "Ctrl-C reaches the program and not the command line",
        async () => {
          // The waiting program prints the marker itself. If the shell were interrupted just before starting the program,
          // the program would keep running.
          const waits = `sh -c "echo wait''ing; exec cat"`;
          const program = `trap 'echo cau''ght' INT; ${waits}; echo stopped; exit 4`;
          const { said, code, restored } = await play(
            agent,
            ["-it", "shop", "web-0", "--", "sh", "-c", program],
            "wait waiting\ntype \\x03\nwait caught\nwait stopped",
          );
          assert.deepEqual([code, restored], [4, true], said);
        },
      );
      for (const [signal, expected] of [["SIGTERM", 143], ["SIGHUP", 129], ["SIGINT", 130]]) {
        await requiredStep(context, `the terminal is restored after ${signal}`, async () => {
          const { said, code, restored } = await play(
            agent,
            ["-it", "shop", "web-0", "--", "sh", "-c", "echo wait''ing; cat"],
            `wait waiting\nsignal ${signal}`,
          );
          assert.deepEqual([code, restored], [expected, true], said);
        });
      }
      await requiredStep(
        context,
        "the terminal is restored if the command cannot run",
        async () => {
          const { said, code, restored } = await play(
            agent,
            ["-it", "shop", "web-9", "--", "sh"],
            "",
          );
          assert.deepEqual([code, restored], [4, true], said);
          assert.match(said, /AGENT_INSTANCE_UNKNOWN/);
        },
      );
      await requiredStep(context, "without -i the command gets no input", async () => {
        const { said, code, restored } = await play(
          agent,
          ["shop", "web-0", "--", "sh", "-c", "cat; tty; exit 2"],
          "type hello\\n",
        );
        assert.deepEqual([code, restored], [2, true], said);
        assert.match(said, /not a tty/);
      });
      await requiredStep(
        context,
        "the remote terminal's output is passed through unchanged",
        async () => {
          for (const flags of ["-t", "-it"]) {
            const { said } = await play(agent, [flags, "shop", "web-0", "--", "echo", "one"], "");
            assert.equal(said, "one\r\n");
          }
        },
      );
      await requiredStep(context, "the terminal is restored if the agent is killed", async () => {
        const playing = play(
          agent,
          ["-it", "shop", "web-0", "--", "tail", "-f", `${agent.directory}/shop/shop.yaml`],
          "wait API_CONNECTION_LOST",
        );
        await eventually(() => agent.processes().some(({ command }) => /^\S*tail /.test(command)));
        await agent.stop("SIGKILL");
        const { said, code, restored } = await playing;
        assert.deepEqual([code, restored], [6, true], said);
        await agent.start();
      });
    });
  },
);
