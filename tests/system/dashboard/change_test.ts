/** Tests the change panel, which shows a plan, applies exactly that plan and reports progress. */
import { deepEqual, equal } from "node:assert/strict";
import { problem, ProblemError } from "../../../core/base/mod.ts";
import type { DeployRequest } from "../../../core/api/mod.ts";
import { openPage, testInBrowser } from "./support/browser.ts";
import { office } from "./support/office.ts";
import { planChange } from "./support/plan_change.ts";
import { serveScene } from "./support/served_scene.ts";

const shop = "/service/default/shop";

testInBrowser("the change panel plans a change, applies the plan and shows progress", {
  async "editing an input shows a plan, and applying sends exactly that plan to the agent"(
    browser,
  ) {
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
    equal(await page.locator(".instance-row.affected").count(), 4);
    await page.getByRole("button", { name: "Apply 7 steps" }).click();
    await page.getByText("Everything is ready").waitFor();
    equal(await page.locator(".steps .done").count(), 7);
    const ref = { namespace: "default", service: "shop" };
    const [{ digest: _, ...plan }] = sent as [{ digest: string }];
    deepEqual(plan, { ref, baseGeneration: 3, request: { ref } });
    deepEqual(open.console, []);
  },

  async "a plan with a harm starts with that harm, and cannot be applied"(browser) {
    const harm = problem("AGENT_SERVICE_USED", {
      what: "The service crm would lose its account",
      fix: "Change crm first\nOr repeat the command with --confirm",
      severity: "warning",
    });
    const plan = {
      ...planChange(office, office.services[0], "deploy"),
      impact: [
        { level: "harm", kind: "account", code: harm.code, message: "crm loses its account" },
        { level: "warning", kind: "site", message: "The site shop.example.org ends" },
      ],
      problems: [problem("AGENT_NO_FRONT", { what: "No front runs", severity: "warning" }), harm],
    };
    await using served = await serveScene(office, {
      answers: { services: { plan: () => Promise.resolve(plan) } },
    });
    await using open = await openPage(browser, `${served.address}${shop}?do=change`);
    const { page } = open;
    await page.getByLabel("greeting").selectOption("Hello");
    await page.getByText(harm.what).waitFor();
    deepEqual(await page.locator(".panel p > b").allInnerTexts(), [
      "The service crm would lose its account.",
      "The site shop.example.org ends.",
      "3 of 18 instances",
      "No front runs.",
    ]);
    equal(await page.getByRole("button", { name: "Apply 7 steps" }).isDisabled(), true);
    equal(await page.locator(".problems span").innerText(), harm.fix);
  },

  async "a stale plan is replaced by a new plan, and a rejection is shown in the panel"(browser) {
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
    await open.page.getByRole("button", { name: "Apply 9 steps" }).click();
    await open.page.getByText("Review the updated plan").waitFor();
    const button = open.page.getByRole("button", { name: "Apply 2 steps" });
    await button.click();
    await open.page.getByText("Cannot restart shop").waitFor();
    await open.page.getByText("The state is away").waitFor();
    equal(await button.isDisabled(), false);
  },

  async "a stale plan is retried automatically if the new plan looks identical"(browser) {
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
    await open.page.getByRole("button", { name: "Apply 9 steps" }).click();
    await open.page.getByText("Everything is ready").waitFor();
    equal(sent, 3);
  },

  async "deleting a service requires typing its name"(browser) {
    await using served = await serveScene(office);
    await using open = await openPage(browser, `${served.address}${shop}?do=delete`);
    const button = open.page.locator(".panel .first");
    await open.page.getByText(/^Apply \d+ steps$/).waitFor();
    equal(await button.isDisabled(), true);
    await open.page.getByLabel("to confirm").fill("shop");
    equal(await button.isDisabled(), false);
  },

  async "instances that failed for the same cause can be restarted from the home page"(browser) {
    await using served = await serveScene(office);
    await using open = await openPage(browser, served.address);
    await open.page.getByRole("button", { name: "Restart…" }).click();
    await open.page.getByText("khutulun service restart shop mailer-0").waitFor();
    await open.page.getByRole("button", { name: "Apply 1 step" }).click();
    served.setScene({ ...office, causes: [] });
    served.emit({ namespace: "default", service: "shop" });
    await open.page.getByRole("heading", { name: "Everything is healthy" }).waitFor();
    await open.page.getByRole("button", { name: "Close", exact: true }).last().click();
    await open.page.getByRole("heading", { name: "Events", exact: true }).waitFor();
  },

  async "action buttons are hidden from readers, and disabled while the agent is isolated"(
    browser,
  ) {
    const caller = { role: "reader", name: "wall", from: "10.0.7.40" } as const;
    await using forReaders = await serveScene(office, { caller });
    await using reader = await openPage(browser, forReaders.address + shop);
    await reader.page.getByRole("heading", { name: "mailer-0" }).waitFor();
    equal(await reader.page.getByRole("button", { name: "…" }).count(), 0);
    const isolated = problem("STATE_UNREACHABLE", { what: "The shared state does not answer" });
    await using alone = await serveScene({ ...office, isolated });
    await using open = await openPage(browser, alone.address + shop);
    await open.page.getByText("changes are disabled").waitFor();
    equal(await open.page.getByRole("button", { name: "Restart…" }).isDisabled(), true);
  },
});
