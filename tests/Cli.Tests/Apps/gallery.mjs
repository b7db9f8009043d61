// Uses the gallery through three nodes. After it prints "kill", the test kills the first and closes standard input.
import assert from "node:assert/strict";
import { text } from "node:stream/consumers";
import { withBrowser } from "../../Host.Tests/Ui/browser.mjs";

const [firstUrl, secondUrl, thirdUrl] = process.argv.slice(4);
const card = (page, title) => page.locator("li", { hasText: title });
const waitForCards = (page, count) => page.locator(`li:nth-child(${count}):last-child`).waitFor();

async function like(page, title, expectedCount) {
  await card(page, title).locator(".like").click();
  assert.equal(await card(page, title).locator("[aria-pressed=true] span").textContent(), String(expectedCount));
}

async function upload(page, title, mimeType, buffer) {
  await page.getByLabel("File").setInputFiles({ name: "Grüße", mimeType, buffer });
  await page.getByLabel("Title", { exact: true }).fill(title);
  await page.getByRole("button", { name: "Upload" }).click();
}

async function checkVideo(page) {
  const { whole, part, beyond } = await page.locator("video").evaluate(async video => {
    video.muted = true;
    await video.play();
    const read = async headers => {
      const response = await fetch(video.src, { headers, cache: "no-store" });
      const bytes = [...new Uint8Array(await response.arrayBuffer())];
      return { status: response.status, range: response.headers.get("content-range"), bytes };
    };
    return {
      whole: (await read({})).bytes,
      part: await read({ range: "bytes=100-199" }),
      beyond: (await read({ range: "bytes=99999999-" })).status,
    };
  });
  assert.deepEqual(part, { status: 206, range: `bytes 100-199/${whole.length}`, bytes: whole.slice(100, 200) });
  assert.equal(beyond, 416);
}

await withBrowser(async newPage => {
  async function open(url) {
    const page = await newPage({ viewport: { width: 1200, height: 940 } });
    await page.goto(url);
    return page;
  }

  const first = await open(firstUrl);
  await first.getByRole("button", { name: "Add examples" }).click();
  await waitForCards(first, 6);
  await like(first, "Blue hills", 1);
  const picture = await card(first, "Pine ridge").screenshot();
  const { QUIL_PICTURES } = process.env;
  if (QUIL_PICTURES) await first.screenshot({ path: `${QUIL_PICTURES}/gallery.png` });
  await first.close();

  const second = await open(secondUrl);
  await waitForCards(second, 6);
  console.log("kill");
  const title = '<b>Été</b> "quoted" } 100%';
  await upload(second, title, "image/png", picture);
  await text(process.stdin);
  await like(second, "Blue hills", 2);
  await card(second, title).waitFor();
  await upload(second, "After the failure", "image/png", await card(second, "Blue hills").screenshot());

  const third = await open(thirdUrl);
  await waitForCards(third, 8);
  await like(third, "Blue hills", 3);
  await checkVideo(third);
  await third.getByLabel("Search titles").fill('éTÉ</b> "');
  await waitForCards(third, 1);
  assert.equal(await third.locator("h2").textContent(), title);
  await third.locator("img").evaluate(image => image.decode());

  await upload(third, "A page", "text/html", Buffer.from("<p>"));
  await third.locator(".error", { hasText: "Choose a PNG" }).waitFor();
});
