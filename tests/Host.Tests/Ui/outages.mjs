// Looks at every page of n3 while the browser's link is lost, and while the node is frozen, cut off and killed. The
// arguments are those of apps.mjs, and then the node's process id. The test cuts and heals the network on request.
import assert from "node:assert/strict";
import { nameOf, stepsOf } from "./app-pages.mjs";
import { withBrowser } from "./browser.mjs";

const [address, pictures, pid] = process.argv.slice(4);
assert.ok(Number(pid) > 1, "the node has no process, and the id 0 would signal the whole group");
const signal = name => process.kill(Number(pid), name);
const ask = request => process.stdout.write(`${request}\n`);
const claims = /Following|Leading|Finality is advancing|passes its health checks|No incident is open|\d of \d up/;
const green = ".dot.running, .badge.good, .headline.good, .pill.following:not(:empty):not(main *), .pill.leading";

await withBrowser(async newPage => {
  const page = await newPage({ viewport: { width: 1280, height: 800 } });
  const { see, open, ready, everyPage } = stepsOf(page, pictures);
  const context = page.context();
  await page.goto(address);
  await ready();
  const paths = (await Array.fromAsync(everyPage())).filter(path => !path.includes("?") && !path.startsWith("/new/"));

  // Each page has a tab, so there are far more than a browser's six connections.
  let streams = 0;
  context.on("request", request => streams += Number(request.url().includes("/api/v1/events")));
  const tabs = [];
  for (const path of paths) {
    const tab = await newPage({ context });
    await tab.goto(new URL(path, address).href);
    await stepsOf(tab).ready();
    tabs.push({ tab, path });
  }
  assert.equal(streams, 0, "the first tab has the only stream");

  async function expectSilence(name) {
    for (const { tab, path } of tabs) {
      await tab.locator(".note").getByText(/No news from the node for/).waitFor();
      assert.doesNotMatch(await tab.innerText("#app"), claims, `${name}: ${path}`);
      assert.equal(await tab.locator(green).count(), 0, `${name}: ${path}`);
    }
  }

  const expectRecovery = () => Promise.all(tabs.map(({ tab }) => stepsOf(tab).ready()));

  await context.setOffline(true);
  // Chromium keeps a stream that is open, so another tab must take it over, and fail.
  await page.goto("about:blank");
  await expectSilence("offline");
  await context.setOffline(false);
  await expectRecovery();

  signal("SIGSTOP");
  try {
    await expectSilence("frozen");
  } finally {
    signal("SIGCONT");
  }
  await expectRecovery();

  // Without a quorum, requests wait, and those of many tabs would queue for the connections.
  await Promise.all(tabs.map(({ tab }) => tab.goto("about:blank")));
  await page.goto(new URL("/members", address).href);
  await ready();
  ask("cut");
  const main = page.locator("main");
  await page.locator(".members").getByText("member, unreachable").nth(1).waitFor();
  await see(page.locator(".health"), "no quorum");
  for (const [path, text] of [
    ["/consensus", "Finality is delayed"], ["/consensus", "1 of 3"], ["/shards", "1 of 3 holders"],
    ["/events", "n1 does not answer"], ["/node", /waiting for n/],
  ]) {
    await open(path);
    await see(main, text);
  }
  for (const path of paths) {
    await open(path);
    await see(page.locator("#app"), "no quorum");
    assert.doesNotMatch(await page.innerText("#app"), claims, `cut off: ${path}`);
  }
  ask("heal");
  await page.goto(new URL("/", address).href);
  await page.waitForSelector(".pill:is(.following, .leading)");
  await page.close();

  for (const { tab, path } of tabs) {
    await tab.goto(new URL(path, address).href);
    await stepsOf(tab).ready();
    await tab.waitForSelector("header .pill:not(:empty)");
  }
  signal("SIGKILL");
  await expectSilence("killed");
  // The marks of old data are the same on all pages, and a look at one takes seconds.
  for (const { tab, path } of pictures ? tabs : tabs.slice(0, 2))
    await stepsOf(tab, pictures).look(`failed-${nameOf(path)}`);
});
