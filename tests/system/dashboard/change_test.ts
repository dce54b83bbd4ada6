/** All changes go through one panel: it shows the plan, has that very plan made, and follows the work. */
import { deepEqual, equal } from "node:assert/strict";
import { problem, ProblemError } from "../../../core/base/mod.ts";
import type { DeployRequest } from "../../../core/api/mod.ts";
import { openPage, testInBrowser } from "./support/browser.ts";
import { office } from "./support/office.ts";
import { planChange } from "./support/plan_change.ts";
import { serveScene } from "./support/served_scene.ts";

const shop = "/service/default/shop";

testInBrowser("changes are planned, made as planned and followed", {
  async "other inputs are planned as they are typed, and the shown plan is sent back"(browser) {
    const sent: unknown[] = [];
    await using served = await serveScene(office, {
      answers: {
        services: {
          deploy(request) {
            sent.push((request as DeployRequest & { plan?: unknown }).plan);
            return Promise.resolve({ generation: 4, changed: true, problems: [] });
          },
        },
      },
    });
    await using open = await openPage(browser, served.address + shop);
    const { page } = open;
    await page.keyboard.press("c");
    await page.getByLabel("greeting").selectOption("Hello");
    await page.getByText("3 of 18 instances").waitFor();
    await page.getByText("CURRENCY=CHF").first().waitFor();
    await page.getByText("khutulun service deploy shop --input greeting=Hello").waitFor();
    equal(await page.locator(".copy-row.touched").count(), 4);
    await page.getByRole("button", { name: "Make these 7 steps" }).click();
    await page.getByText("Everything is ready").waitFor();
    equal(await page.locator(".steps .done").count(), 7);
    const ref = { namespace: "default", service: "shop" };
    const [{ digest: _, ...plan }] = sent as [{ digest: string }];
    deepEqual(plan, { ref, baseGeneration: 3, request: { ref } });
    deepEqual(open.console, []);
  },

  async "a stale plan is made again, and a refusal stands where the button was"(browser) {
    const refusals = [
      problem("AGENT_STALE_PLAN", { what: "The state has changed since the plan was saved" }),
      problem("AGENT_ISOLATED", { what: "Cannot restart shop", why: "The state is away" }),
    ];
    const plans = ["restart", "restart web-0 web-1"].map((wish) =>
      planChange(office, office.services[0], wish)
    );
    await using served = await serveScene(office, {
      answers: {
        services: {
          restart: (_ref, _instances, asked) =>
            asked?.plan ? Promise.reject(new ProblemError(refusals.shift()!)) : Promise.resolve({
              generation: 3,
              changed: false,
              plan: plans[refusals.length === 2 ? 0 : 1],
              problems: [],
            }),
        },
      },
    });
    await using open = await openPage(browser, `${served.address}${shop}?do=restart`);
    await open.page.getByRole("button", { name: "Make these 9 steps" }).click();
    await open.page.getByText("This is the plan now").waitFor();
    const button = open.page.getByRole("button", { name: "Make these 2 steps" });
    await button.click();
    await open.page.getByText("Cannot restart shop").waitFor();
    await open.page.getByText("The state is away").waitFor();
    equal(await button.isDisabled(), false);
  },

  async "a plan that is stale, but the same to who reads it, is made"(browser) {
    const stale = problem("AGENT_STALE_PLAN", { what: "The state has changed" });
    const plan = planChange(office, office.services[0], "restart");
    let sent = 0;
    await using served = await serveScene(office, {
      answers: {
        services: {
          restart: (_ref, _instances, asked) =>
            asked?.plan && ++sent < 3
              ? Promise.reject(new ProblemError(stale))
              : Promise.resolve({ generation: 4, changed: sent > 0, plan, problems: [] }),
        },
      },
    });
    await using open = await openPage(browser, `${served.address}${shop}?do=restart`);
    await open.page.getByRole("button", { name: "Make these 9 steps" }).click();
    await open.page.getByText("Everything is ready").waitFor();
    equal(sent, 3);
  },

  async "what cannot be taken back asks for the name"(browser) {
    await using served = await serveScene(office);
    await using open = await openPage(browser, `${served.address}${shop}?do=delete`);
    const button = open.page.locator(".panel .first");
    await open.page.getByText("Make these").waitFor();
    equal(await button.isDisabled(), true);
    await open.page.getByLabel("to confirm").fill("shop");
    equal(await button.isDisabled(), false);
  },

  async "what failed for one cause is restarted from home"(browser) {
    await using served = await serveScene(office);
    await using open = await openPage(browser, served.address);
    await open.page.getByRole("button", { name: "Restart…" }).click();
    await open.page.getByText("khutulun service restart shop mailer-0").waitFor();
    await open.page.getByRole("button", { name: "Make this step" }).click();
    served.show({ ...office, causes: [] });
    served.tell({ namespace: "default", service: "shop" });
    await open.page.getByRole("heading", { name: "All is well" }).waitFor();
    await open.page.getByRole("button", { name: "Close", exact: true }).last().click();
    await open.page.getByRole("heading", { name: "What happened" }).waitFor();
  },

  async "readers see no buttons, and an isolated agent changes nothing"(browser) {
    const caller = { role: "reader", name: "wall", from: "10.0.7.40" } as const;
    await using forReaders = await serveScene(office, { caller });
    await using reader = await openPage(browser, forReaders.address + shop);
    await reader.page.getByRole("heading", { name: "mailer-0" }).waitFor();
    equal(await reader.page.getByRole("button", { name: "…" }).count(), 0);
    const isolated = problem("STATE_UNREACHABLE", { what: "The shared state does not answer" });
    await using alone = await serveScene({ ...office, isolated });
    await using open = await openPage(browser, alone.address + shop);
    await open.page.getByText("nothing can be changed").waitFor();
    equal(await open.page.getByRole("button", { name: "Restart…" }).isDisabled(), true);
  },
});
