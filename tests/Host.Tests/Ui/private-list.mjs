// Uses the sample private-list in two browsers. The third argument is its address.
import assert from "node:assert/strict";
import { withBrowser } from "./browser.mjs";

const address = process.argv[4];
const press = (page, name) => page.getByRole("button", { name, exact: true }).click();
const isRelay = url => url.pathname.startsWith("/.quil/spaces/");

await withBrowser(async newPage => {
  const [ann, bob] = [await newPage(), await newPage()];
  const notice = ann.locator("#notice");

  // The link breaks once the list exists, before its chat does.
  await ann.goto(address);
  await ann.getByLabel("Name of the list").fill("Trip");
  await ann.getByLabel("Your name").fill("ann");
  await ann.route(isRelay, route => ann.url().includes("?list=") ? route.abort() : route.continue());
  await press(ann, "Start a list");
  await Promise.all([ann.waitForEvent("requestfailed", request => isRelay(new URL(request.url()))
    && ann.url().includes("?list=")), press(ann, "I have written them down")]);
  await ann.unroute(isRelay);
  await ann.reload();
  await ann.getByLabel("Message").fill("hello");
  await press(ann, "Send");
  await ann.locator("#messages").getByText("hello").waitFor();

  await ann.getByLabel("New item").fill("  ");
  await press(ann, "Add");
  await notice.getByText("more than spaces").waitFor();

  // The inviter tries her own link, and it still works for the guest.
  await ann.getByLabel("Their name").fill("bob");
  await press(ann, "Make a link");
  await ann.locator("#sharing").waitFor();
  const [list, link] = [ann.url(), await ann.locator("#link").inputValue()];
  await ann.goto(link);
  await press(ann, "Join the list");
  await notice.getByText("You have this list already").waitFor();
  await bob.goto(link);
  await press(bob, "Join the list");
  await press(bob, "I have written them down");
  await bob.getByLabel("New item").fill("tent");
  await press(bob, "Add");
  await ann.goto(list);
  await ann.locator("#items").getByText("tent").waitFor();
  assert.equal(await ann.locator("#items li").count(), 1);

  // The banner of an outage ends with it.
  await ann.route(isRelay, route => route.abort());
  await bob.getByLabel("New item").fill("rope");
  await press(bob, "Add");
  await notice.getByText("keeps trying").waitFor();
  await ann.unroute(isRelay);
  await notice.waitFor({ state: "hidden" });
  await ann.locator("#items").getByText("rope").waitFor();
});
