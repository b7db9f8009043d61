// Two browsers chat through the two nodes that do not run the app. After it prints "kill", the test kills the third.
import { text } from "node:stream/consumers";
import { withBrowser } from "../../Host.Tests/Ui/browser.mjs";

await withBrowser(async newPage => {
  const pages = [];
  for (const url of process.argv.slice(4)) {
    pages.push(await newPage());
    await pages.at(-1).goto(url);
  }
  const allSee = line => Promise.all(pages.map(page => page.getByText(line).first().waitFor()));

  async function chat(message) {
    for (const [index, page] of pages.entries()) {
      await page.getByLabel("Message").fill(`${message} from ${index}`);
      await page.keyboard.press("Enter");
      await allSee(`${message} from ${index}`);
    }
  }

  await allSee("joined");
  const greeting = await pages[0].getByText("joined").first().textContent();
  await chat("before");
  console.log("kill");
  await text(process.stdin);
  await allSee(new RegExp(`^(?!${greeting})joined`));
  await chat("after");
});
