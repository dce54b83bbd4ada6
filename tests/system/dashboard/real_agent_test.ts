/** End-to-end test: runs `khutulun dashboard` against a real agent, and opens the printed URL in a browser. */
import { deepEqual, equal, match } from "node:assert/strict";
import { eventually } from "../../support/eventually.ts";
import { RealAgent } from "../../support/system/real_agent.ts";
import { openPage, testInBrowser } from "./support/browser.ts";

const template = `
tosca_definitions_version: tosca_2_0
imports: [ { profile: org.khutulun:1.0 } ]
service_template:
  inputs: { greeting: { type: string, default: hello } }
  node_templates:
    clock:
      type: Process
      properties:
        command: [ sh, -c, "echo $GREETING; exec sleep infinity" ]
        environment: { GREETING: { $get_input: greeting } }
`;

/** Runs `khutulun dashboard`, and calls `work` with the URL that the command prints. */
async function withDashboard(
  agent: RealAgent,
  work: (address: string) => Promise<void>,
  { before = [], env = {} } = {},
): Promise<void> {
  await agent.run([...before, "dashboard", "--no-open"], {
    env,
    async during(child, output) {
      await eventually(() => output().stdout.endsWith("\n"));
      await work(output().stdout.trim());
      child.kill("SIGINT");
    },
  });
}

testInBrowser("khutulun dashboard displays and changes the services of a real agent", {
  async "a user opens the printed URL and changes a service, and the page survives an agent restart"(
    browser,
  ) {
    await RealAgent.with(async (agent) => {
      await agent.start(["--name", "office"]);
      const path = await agent.write("clock.yaml", template);
      await withDashboard(agent, async (address) => {
        await using open = await openPage(browser, address);
        const { page } = open;
        await page.getByRole("heading", { name: "No services yet" }).waitFor();
        await using late = await openPage(browser, address);
        match(await late.page.innerText("body"), /already used/);

        await page.evaluate("window.isSame = true");
        equal((await agent.run(["service", "deploy", "clock", path])).code, 0);
        await page.getByRole("link", { name: "clock" }).first().click();
        await page.getByText("Running on").waitFor();
        equal(await page.evaluate("window.isSame"), true, "the service appears without a reload");

        await page.getByRole("button", { name: "Change…" }).click();
        await page.getByLabel("greeting").fill("<b>good</b> morning");
        const button = page.getByRole("button", { name: /^Apply \d+ steps$/ });
        await button.waitFor();
        const steps = await page.locator(".steps li .what").allInnerTexts();
        await button.click();
        await page.getByText("Everything is ready").waitFor();
        equal(await page.locator(".steps li.done").count(), steps.length);
        const [, { inputs }] = await agent.ask("service", "history", "clock");
        equal(inputs.greeting, "<b>good</b> morning");
        await page.getByRole("button", { name: "Close", exact: true }).last().click();
        await page.locator(".details").getByText("<b>good</b> morning").waitFor();

        await agent.stop();
        await page.getByText("Showing data from").waitFor();
        await agent.start();
        await page.getByText("Showing data from").waitFor({ state: "detached" });
        equal((await agent.run(["service", "delete", "clock"])).code, 0);
        await page.getByText("Service clock no longer exists").waitFor();
      });
    });
  },

  async "the dashboard of a context shows a service whose response the agent compresses"(
    browser,
  ) {
    await RealAgent.withRunning(async (agent) => {
      const user = { XDG_CONFIG_HOME: `${agent.directory}/user` };
      equal((await agent.run(["context", "create", "laptop"], { env: user })).code, 0);
      const path = await agent.write("clock.yaml", template);
      const greeting = `greeting=${"hello".repeat(1000)}`;
      equal((await agent.run(["service", "deploy", "clock", path, "-i", greeting])).code, 0);
      await withDashboard(agent, async (address) => {
        await using open = await openPage(browser, address);
        const { page } = open;
        await page.getByRole("link", { name: "clock" }).first().click();
        await page.getByText("Running on").waitFor();
        await page.getByText("clock was deployed").waitFor();
        deepEqual(open.console, []);
      }, { before: ["--context", "laptop"], env: { ...user, KHUTULUN_ROOT: "" } });
    });
  },
});
