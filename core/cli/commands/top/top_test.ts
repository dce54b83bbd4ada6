import assert from "node:assert/strict";
import type { ClusterOverview } from "../../../api/mod.ts";
import { SeededRandom } from "../../../sim/mod.ts";
import type { Paint } from "../../render/terminal/style.ts";
import { aboveMax, drawAll, drawFrame } from "./frame.ts";
import { type Key, keysIn } from "./keys.ts";
import { rowsOf, selectableRows } from "./rows.ts";
import { initialView, press, type TopView } from "./view.ts";

const plain: Paint = (_style, text) => text;
const nowMs = Date.parse("2026-07-01T12:00:00Z");

const board: ClusterOverview = {
  cluster: { id: "c", name: "home", mode: "system" },
  agent: { host: "alpha", version: "1" },
  at: "2026-07-01T12:00:00Z",
  role: "administrator",
  ready: 3,
  wanted: 4,
  hosts: [
    { name: "alpha", address: "10.0.0.1", load: { cpu: 0.125, memory: 0.5, disk: 0.91 } },
    { name: "bravo", address: "10.0.0.2", liveness: "dead" },
  ],
  services: [
    { name: "clock", namespace: "team", ready: { clock: [0] } },
    { name: "shop", phase: "failed", ready: { web: [0, 0] }, failed: { mailer: [1] } },
  ],
  causes: [{
    id: "1",
    kind: "instances",
    title: "mailer of shop has failed on bravo",
    since: "2026-07-01T11:56:00Z",
    reason: "It ended with\x1b[2J exit code 3",
    log: [],
    failed: [{ ref: { namespace: "default", service: "shop" }, id: "mailer-0", host: "bravo" }],
    count: 1,
    waiting: [],
  }],
};

/** Applies key presses in order, and returns the resulting view state, or `undefined` if a key quit. */
function after(text: string, view: TopView | undefined = initialView): TopView | undefined {
  for (const key of keysIn(text)) {
    if (view === undefined) break;
    view = press(view, key, rowsOf(board, view.filter), 5);
  }
  return view;
}

Deno.test("drawAll() lists unhealthy rows first, and escapes control sequences", () => {
  assert.deepEqual(drawAll({ board, view: initialView, nowMs }, Infinity, plain), [
    "home: 1 of 2 hosts alive, 3 of 4 instances ready",
    "",
    "  HOST   CPU  MEMORY  DISK  STATE",
    "  bravo  -    -       -     down",
    "  alpha  13%  50%     91%   alive",
    "",
    "  PROBLEM",
    "  mailer of shop has failed on bravo (4m)",
    "    It ended with\\x1b[2J exit code 3",
    "",
    "  SERVICE     PHASE   READY  HOSTS",
    "  shop        failed  2/3    alpha bravo",
    "  team/clock  ready   1/1    alpha",
  ]);
});

Deno.test("keysIn() parses both arrow key encodings, a lone Escape, and surrogate pairs", () => {
  const keys = keysIn("\x1b[Aj\x1bOB\x1b🚚\x1b[5~\x1b[24~\x03\t");
  const seen = keys.map((key) => key.is === "character" ? key.text : key.is);
  assert.deepEqual(seen, ["up", "j", "down", "escape", "🚚", "pageUp", "interrupt"]);
});

Deno.test("press() moves the selection, opens and closes a row, and quits on q or Ctrl-C", () => {
  const keys = selectableRows(rowsOf(board)).map(({ key }) => key);
  assert.deepEqual(keys, ["cause 1", "service shop", "service team/clock"]);
  assert.equal(after("j")?.selected, keys[1]);
  assert.equal(after("jjjjk")?.selected, keys[1]);
  assert.equal(after("\x1b[F")?.selected, keys[2]);
  const opened = after("j\rjjjjjjjjk");
  assert.deepEqual([opened?.opened?.row.key, opened?.opened?.above], [keys[1], 4]);
  assert.deepEqual(after("q", opened), { ...initialView, selected: keys[1] });
  assert.equal(after("qq", opened), undefined);
  assert.equal(after("\x03", opened), undefined);
});

Deno.test("press() appends letters to the filter while the filter is being typed", () => {
  const typed = after("/teaq\x7fm")!;
  assert.deepEqual([typed.filter, typed.isTyping], ["team", true]);
  const { causes, hosts, services } = rowsOf(board, typed.filter);
  assert.deepEqual([causes.length, hosts.length, services.length], [0, 1, 1]);
  assert.deepEqual(after("\r", typed), { filter: "team", isTyping: false });
  assert.equal(after("\r\x1b", typed)?.filter, "");
  assert.deepEqual(after("/x\x1b"), initialView);
});

Deno.test("drawFrame() fits any screen size, and shows the selected row on screens of ten or more lines", () => {
  const random = new SeededRandom(7);
  const upTo = (most: number) => Math.floor(random.next() * most);
  for (let turn = 0; turn < 300; turn++) {
    const many: ClusterOverview = {
      ...board,
      hosts: Array.from({ length: 1 + upTo(300) }, (_, at) => ({ name: `h${at}`, address: "" })),
      services: Array.from({ length: upTo(1_000) }, (_, at) => ({ name: `s${at}` })),
      causes: Array.from({ length: upTo(20) }, (_, at) => ({
        ...board.causes[0],
        id: String(at),
        title: `t${at}`,
      })),
    };
    const size = { rows: 1 + upTo(60), columns: 1 + upTo(200) };
    const all = selectableRows(rowsOf(many));
    const chosen = all[upTo(all.length)]?.key;
    const lines = drawFrame(
      { board: many, view: { ...initialView, selected: chosen }, nowMs },
      size,
      plain,
    );
    const about = JSON.stringify({ ...size, chosen });
    assert.ok(lines.length <= size.rows, about);
    assert.ok(lines.every((line) => [...line].length <= size.columns), about);
    const marked = lines.filter((line) => line.startsWith("> "));
    if (all.length > 0 && size.rows >= 10 && size.columns > 2) {
      assert.equal(marked.length, 1, about);
    }
  }
});

Deno.test("drawFrame() omits no problem or host while the screen has unused lines", () => {
  const causes = Array.from({ length: 6 }, (_, at) => ({ ...board.causes[0], id: String(at) }));
  const view = initialView;
  const draw = (of: ClusterOverview) =>
    drawFrame({ board: of, view, nowMs }, { rows: 26, columns: 80 }, plain);
  const troubled = draw({ ...board, causes });
  assert.equal(troubled.filter((line) => line.includes("It ended with")).length, 6);
  assert.equal(troubled.filter((line) => line.includes("… and")).length, 0);
  const hosts = Array.from({ length: 12 }, (_, at) => ({ name: `h${at}`, address: "" }));
  assert.equal(
    draw({ ...board, causes: [], hosts }).filter((line) => /^ {2}h\d/.test(line)).length,
    12,
  );
});

Deno.test("drawFrame() shows the detail view at its scroll offset", () => {
  const detail = Array.from({ length: 30 }, (_, at) => `line ${at}`);
  const size = { rows: 24, columns: 80 };
  assert.equal(aboveMax(detail, size), 10);
  const view = { ...after("\r")!, opened: { ...after("\r")!.opened!, above: 10 } };
  const lines = drawFrame({ board, view, detail, note: "The agent is away", nowMs }, size, plain);
  assert.deepEqual([lines[1], lines[2], lines[21]], ["The agent is away", "line 10", "line 29"]);
});

Deno.test("press() does not throw for random key sequences", () => {
  const random = new SeededRandom(3);
  const keys: Key[] = keysIn("jkgG/q\r\x1b \x7f\x15\x1b[A\x1b[Bx");
  let view: TopView | undefined = initialView;
  for (let turn = 0; turn < 2_000; turn++) {
    const key = keys[Math.floor(random.next() * keys.length)];
    view = press(view ?? initialView, key, rowsOf(board, view?.filter), 3);
  }
});
