/** Tests the sections of the service page. */
import { deepEqual, equal, match } from "node:assert/strict";
import { openPage, testInBrowser } from "./support/browser.ts";
import { office } from "./support/office.ts";
import { serviceDetail } from "./support/scene_views.ts";
import { serveScene } from "./support/served_scene.ts";

const ref = { namespace: "default", service: "shop" };
const at = "2026-03-04T05:06:07.000Z";
const scene = { ...office, logs: { ...office.logs, build: ["STEP 1/2: FROM nginx"] } };
const detail = serviceDetail(office, office.services.find(({ name }) => name === "shop"));
const job = {
  ...detail.instances.find(({ runs, state }) => runs && state === "ready"),
  id: "report-0",
  node: "report",
  isJob: true,
  plugin: "podman",
  image: "docker.io/library/nginx:1.27",
};
const gives = (value) => () => Promise.resolve(value);

function answersFor(runs) {
  return {
    services: {
      get: gives({ ...detail, instances: [...detail.instances, job] }),
      history: gives([{
        generation: 2,
        at,
        by: "deployer:ci",
        template: { name: "shop", digest: "" },
        inputs: {},
        changes: [],
        commit: "0123456789abcdef",
        message: "<b>Fix</b> the cart",
        isCurrent: true,
      }]),
      logs: (_, instance, { build }) =>
        Promise.resolve([{
          instance: instance ?? "web",
          argv: [build ? "build" : ""],
          env: {},
          lines: "timed",
        }]),
    },
    usage: gives({
      instances: [{
        ref,
        instance: "web-0",
        host: "alpha",
        cpus: 0.25,
        memoryBytes: 64_000_000,
        restarts: 2,
      }, { ref, instance: "rows-0", host: "alpha", sizeBytes: 3_000_000_000 }],
      problems: [{
        code: "AGENT_HOST_UNKNOWN",
        severity: "warning",
        what: 'The usage on host "bravo" is unknown',
      }],
    }),
    jobs: {
      list: () =>
        Promise.resolve([{
          ref,
          job: "report-0",
          host: "alpha",
          schedule: "weekly",
          next: at,
          last: runs.at(-1),
        }]),
      run: (_, name) =>
        Promise.resolve({
          job: name,
          count: runs.push({
            number: 1,
            host: "alpha",
            begun: at,
            result: "failed",
            exit: 3,
            by: name,
          }),
        }),
    },
    backups: {
      list: gives([{
        ref,
        directory: "rows-0",
        policy: "nightly",
        host: "alpha",
        to: "/mnt/backup",
        schedule: "daily",
        kept: ["a", "b"],
        last: at,
        why: "The disk is full",
      }]),
    },
    certificates: {
      list: gives([{ ref, node: "https", names: ["shop.example.org"], state: "valid", until: at }]),
    },
  };
}

testInBrowser("the service page shows what a developer needs every day", {
  async "usage, releases, the build log, images, backups and certificates are shown, and a job can be run"(
    browser,
  ) {
    const runs = [];
    await using served = await serveScene(scene, { answers: answersFor(runs) });
    await using open = await openPage(
      browser,
      `${served.address}/service/default/shop?at=report-0`,
    );
    const { page } = open;
    const section = (name) => page.getByRole("region", { name, exact: true });
    match(
      await section("Usage").innerText(),
      /web-0\s+alpha\s+25\s%\s+64 MB\s+2[^]*rows-0.*3(\.0)? GB[^]*"bravo" is unknown/,
    );
    await section("Releases").getByRole("row", {
      name: /2 \(current\) 01234567 <b>Fix<\/b> the cart deployer:ci/,
    }).waitFor();
    match(await section("Backups").innerText(), /\/mnt\/backup[^]*The disk is full/);
    match(await section("Certificates").innerText(), /shop.example.org\s+valid/);
    match(await page.locator(".details").innerText(), /A job on[^]*nginx:1.27/);
    match(await page.locator(".summary").innerText(), /running, 1 job/);
    await page.getByText("Output of the last build").click();
    await section("Releases").getByText("STEP 1/2: FROM nginx").waitFor();

    match(await section("Jobs").innerText(), /report-0\s+weekly\s+never/);
    await page.getByRole("button", { name: "Run…" }).click();
    equal(runs.length, 0);
    await page.getByRole("button", { name: "Run report-0 now" }).click();
    await section("Jobs").getByText("exit code 3").waitFor();
    deepEqual(runs.map(({ by }) => by), ["report-0"]);
    deepEqual(open.console, []);
  },

  async "a viewer cannot run a job"(browser) {
    await using served = await serveScene(scene, {
      answers: answersFor([]),
      caller: { role: "viewer", name: "ann", from: "10.0.0.9" },
    });
    await using open = await openPage(browser, `${served.address}/service/default/shop`);
    await open.page.getByText("weekly").waitFor();
    equal(await open.page.getByRole("button", { name: "Run…" }).count(), 0);
  },
});
