// Checks the states, formats and layout that all pages share. Expects a signed-in page that receives no events and is
// in the time zone Asia/Kolkata.
import assert from "node:assert/strict";

const open = (page, name) => page.click(`nav a[href='/${name}']`);
const see = (page, text) => page.locator(".page").getByText(text).filter({ visible: true }).first().waitFor();
const isData = url => /^\/api\/v1\/(?!session|events|status)/.test(url.pathname);

export async function checkPresentation(page) {
  await checkLoadingAndFailure(page);
  await checkEmpty(page);
  await checkStorage(page);
  await checkOverview(page);
  await checkMarket(page);
  await checkHosts(page);
  await checkMenu(page);
  await checkFormats(page);
}

async function checkLoadingAndFailure(page) {
  let message, respond;
  const hold = () => message = new Promise(resolve => respond = resolve);
  hold();
  await page.goto(new URL("/query", page.url()).href);
  await page.waitForSelector(".query");
  await page.route(isData, async route => route.fulfill({ status: 503, json: { error: { message: await message } } }));
  for (const name of ["", "consensus", "earnings", "shards", "files", "chat", "services", "mesh", "actors", "journal",
    "node", "apps", "storage", "market", "machines", "events", "hosts", "members"]) {
    respond("an earlier failure");
    hold();
    await open(page, name);
    assert.match(await page.innerText("main"), /Loading…/, name);
    respond(`/${name} is down`);
    await see(page, `/${name} is down`);
    await see(page, "Not available.");
  }
  hold();
  await page.click(".page-error button");
  respond("still down");
  await see(page, "still down");
  await page.unroute(isData);
  await open(page, "members");
  await page.waitForSelector(".page[data-state=ready]");
  assert.doesNotMatch(await page.innerText(".page"), /Loading…|Not available|down/);
  await page.route("**/members/admit", route => route.fulfill({ status: 409, json: { error: { message: "denied" } } }));
  await page.getByRole("button", { name: /^Admit/ }).click();
  await page.click("dialog button[type=submit]");
  await page.getByRole("dialog").getByText("denied").waitFor();
  await page.keyboard.press("Escape");
}

async function checkEmpty(page) {
  const lists = /\/api\/v1\/(mesh|chat|shards|apps|builds|drafts|jobs|earnings\/.*)$/;
  await page.route(lists, route => route.fulfill({ json: { items: [], names: [], keptData: [] } }));
  await patch(page, "earnings", { nowUnits: "0" });
  await page.evaluate(() => {
    const { fillText } = CanvasRenderingContext2D.prototype;
    window.axisLabels = [];
    CanvasRenderingContext2D.prototype.fillText = function (label, ...position) {
      if (this.canvas.closest(".chart2") && this.textAlign === "right")
        window.axisLabels.push(Number(label));
      fillText.call(this, label, ...position);
    };
  });
  for (const [name, text] of [["mesh", "has not joined any topic"], ["chat", "No other node"], ["shards", "No shards"],
    ["earnings", "Nothing was earned"], ["apps", "No apps yet"], ["node", "No recent earnings."]]) {
    await open(page, name);
    await see(page, text);
  }
  await page.waitForFunction(() => window.axisLabels.length > 1);
  assert.equal(await page.evaluate(() => Math.max(...window.axisLabels)), 1);
}

async function checkStorage(page) {
  const holder = { addresses: [], sizeBytes: 4096, usedBytes: 1024, pieces: 8, damagedPieces: 0 };
  await page.route("**/storage/status", route => route.fulfill({ json: {
    code: "4/6", steward: "n1", capacityBytes: 2 ** 40, freeBytes: 2 ** 39, stripedBytes: 2 ** 39, unstripedBytes: 0,
    stripes: 8, degradedStripes: 6, unreadableStripes: 0, weakest: { available: 5, needed: 4, total: 6 },
    holders: [{ ...holder, name: "h1", state: "Faulty", reason: "<b>wrong</b> bytes" }],
    work: [{ kind: "Repair", done: 2, total: 8 }], problems: ["add one holder"],
  } }));
  await open(page, "storage");
  for (const text of ["1.0 TiB", "It can lose 1 more.", "2 of 8 stripes", "<b>wrong</b> bytes", "add one holder"])
    await see(page, text);
  assert.equal(await page.locator(".pieces .available").count(), 5);
  assert.equal(await page.locator(".work progress").evaluate(bar => bar.position), 0.25);
}

/** Begins without apps, and with the degraded stripes of checkStorage. */
async function checkOverview(page) {
  const expect = async (...texts) => {
    await open(page, "");
    for (const text of texts)
      await see(page, text);
  };
  const showBackups = json => page.route("**/backups/status", route => route.fulfill({ json }));
  await showBackups({ failures: 0, problems: [] });
  await patch(page, "status", { health: { ready: true, issues: [] } });
  await expect("Git repository", "6 stripes with a missing piece", "quil account status", "Nothing.");

  const app = { version: 1, nodes: [{ state: "current", calls: 3, errors: {} }] };
  await patch(page, "apps", { items: [{ ...app, name: "blog" }, { ...app, name: "shop", formation: { state: "down" } }] });
  await patch(page, "members", { items: [1, 2, 3].map(() => ({ state: "Active" })) });
  await patch(page, "storage/status", { degradedStripes: 0, recoveryPoint: { time: "2026-01-31T20:05:09Z" } });
  await expect("1 of 2 up", "the app shop is down", "Replicated", "2026-02-01");
  assert.equal(await page.isVisible(".first-app"), false);

  const backups = { schedule: { target: "/mnt" }, last: { time: "2026-03-04T05:00:00Z" } };
  await showBackups({ ...backups, failures: 1, problems: ["the bucket is away"] });
  await expect("Failed", "the bucket is away", "2026-03-04");

  for (const [check, isFault, headline] of [["disk", true, "Disk nearly full"], ["blocks", false, "Damaged"]]) {
    await patch(page, "status", { health: { ready: !isFault, issues: [{ check, isFault, message: "m", fix: "f" }] } });
    await expect(headline);
  }

  const issue = { check: "quorum", isFault: true, message: "<b>no</b> majority", fix: "start n2" };
  await patch(page, "status", { health: { ready: false, issues: [issue] } });
  await page.route("**/api/v1/apps", () => undefined);
  await open(page, "members");
  await expect("Unavailable", "<b>no</b> majority", "start n2");
}

async function checkMarket(page) {
  const [one, two, key] = ["8000000000", "16000000000", "ab".repeat(32)];
  await page.route("**/storage/status", route => route.fulfill({ json: { market: {
    address: key, budgetUnits: two, balanceUnits: two, costUnits: one, paidUnits: "0", problems: ["add money"],
    asOf: "2030-01-01T00:00:00Z", moneyEnds: "2030-03-02T00:00:00Z",
    vouchers: { termReadUnits: "0", termReadBudgetUnits: one, readUnits: one, workUnits: two, lockedUnits: one },
  } } }));
  await page.route("**/api/v1/market", route => route.fulfill({ json: {
    filter: key, isOpen: true, frame: 8, bondUnits: one, termSeconds: 600, paidBytes: 0, votes: [], dealCount: 1,
    deals: [{ account: key, holder: key, state: "arrears", paidBytes: 1024, limitBytes: 2048, costUnits: one,
      readUnits: one, workUnits: two }],
    offerCount: 300,
    offers: [{ holder: key, addresses: ["<b>host</b>"], sizeBytes: 0, priceUnits: one, bondUnits: one,
      readPriceUnits: one, cores: 4, fuelPriceUnits: two }],
  } }));
  await open(page, "market");
  for (const text of ["2030-03-02", "add money", "arrears", "leaving", "<b>host</b>", "first rows only", "jobs paid"])
    await see(page, text);
}

async function checkHosts(page) {
  const host = { name: "h1", pool: "web", isConnected: false, isLost: true, apps: 1, appNames: ["shop"] };
  await page.route("**/api/v1/hosts", route => route.fulfill({ json: { items: [host] } }));
  await open(page, "hosts");
  await see(page, "down");
  assert.equal(await page.getByRole("link", { name: "shop" }).getAttribute("href"), "/apps/shop");
}

async function checkMenu(page) {
  for (const width of [1280, 390]) {
    await page.setViewportSize({ width, height: 800 });
    const menu = await page.locator("nav.menu").evaluate(nav => ({
      rows: new Set([...nav.children].map(one => one.offsetTop)).size, scrolls: nav.scrollWidth > nav.clientWidth,
    }));
    assert.deepEqual(menu, { rows: width === 390 ? 1 : 5, scrolls: width === 390 });
  }
}

async function checkFormats(page) {
  const payment = {
    frame: 123456789012, timestamp: "2026-01-31T20:05:09.000Z", state: "confirmed", units: "9876543127999999999",
    score: "0", scoreTotal: "0", proofsAccepted: 1,
  };
  const twice = ["accrued", "reverted", "accrued", "reverted"].map(state => ({ ...payment, state, selector: "a" }));
  await patch(page, "earnings/history*", { items: twice });
  await patch(page, "token", { warning: "this node is 407 frames behind" });
  await open(page, "earnings");
  await see(page, "407 frames behind");
  const figures = await page.locator(".payments :is(.link, .figure)").evaluateAll(cells => cells.map(cell => {
    const range = document.createRange();
    range.selectNodeContents(cell);
    return [cell.textContent.replaceAll("\u00a0", " "), range.getClientRects().length];
  }));
  assert.deepEqual(figures, [["123 456 789 012", 1], ["2026-02-01 01:35:09", 1], ["1234567890.999999999875", 1], ["1", 1]]);
}

/** Overrides some fields in the responses of one route. */
async function patch(page, path, fields) {
  const real = await page.evaluate(async url => {
    const headers = { "x-quil-csrf": JSON.parse(localStorage["quil-session"]).csrf };
    return (await fetch(url, { headers })).json();
  }, `/api/v1/${path.replace("*", "")}`);
  await page.route(`**/api/v1/${path}`, route => route.fulfill({ json: { ...real, ...fields } }));
}
