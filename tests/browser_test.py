#!/usr/bin/python3
"""Opens the pages of a campaign and of its runs on a laptop's screen: browser_test.py ORDEAL

It uses the distribution's Python, which has Selenium. ORDEAL_SCREENSHOTS names a directory for pictures of the pages.
"""
import importlib.util
import json
import os
import re
import shutil
import sys

from verdict_laws_test import READ, Project, main, write

WIDTH, HEIGHT = 1366, 768
BROWSER_BARS = 130  # tabs, the address bar and the desktop's panel
VISIBLE_TEXT = """
const walker = document.createTreeWalker(document.body, NodeFilter.SHOW_TEXT);
const range = document.createRange(), texts = [];
while (walker.nextNode()) {
  range.selectNode(walker.currentNode);
  const box = range.getBoundingClientRect();
  if (box.height > 0 && box.bottom <= innerHeight) texts.push(walker.currentNode.textContent);
}
return texts.join(" ");
"""


class Pages(Project):
    def setUp(self):
        from selenium import webdriver
        super().setUp()
        self.target(name="kvd", status="/status")
        options = webdriver.ChromeOptions()
        for flag in ("headless", "no-sandbox", "disable-background-networking",
                     "host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1"):
            options.add_argument("--" + flag)
        options.add_experimental_option(
            "mobileEmulation", {"deviceMetrics": {"width": WIDTH, "height": HEIGHT - BROWSER_BARS, "pixelRatio": 1,
                                                  "mobile": False, "touch": False}})
        service = webdriver.chrome.service.Service(shutil.which("chromedriver"))
        self.browser = self.enterContext(webdriver.Chrome(service=service, options=options))

    def open_campaign(self):
        self.browser.get(next(self.root.glob("store/campaigns/*/*/campaign.html")).as_uri())

    def assert_first_screen(self, name, *patterns):
        if directory := os.environ.get("ORDEAL_SCREENSHOTS"):
            self.browser.save_screenshot(f"{directory}/{name}.png")
        text = " ".join(self.browser.execute_script(VISIBLE_TEXT).split())
        for pattern in patterns:
            self.assertRegex(text, pattern)
        self.assertLessEqual(self.browser.execute_script("return document.documentElement.scrollWidth"), WIDTH)
        self.assertEqual(self.browser.get_log("browser"), [])

    def follow_failure(self, name, trait, steps, sentence, *in_report):
        self.build(trait)
        self.expect(1, *self.campaign(self.scenario(*steps, nodes=3), replays=1))
        self.open_campaign()
        self.assertRegex(self.browser.title, "^kvd: night")
        self.assert_first_screen(f"{name}-campaign", "^kvd ", "sha256 [0-9a-f]{12}", sentence)
        self.browser.find_element("css selector", "header a").click()
        self.assert_first_screen(f"{name}-run", sentence, *in_report)

    def test_a_stale_read_is_told_with_its_nodes(self):
        self.follow_failure("safety", "sometimes-stale", [write(1), write(2), READ],
                            r"stale read: n1 returned 1 for key \S+, after n1 had acknowledged the write of 2",
                            "INVALID")

    def test_an_outage_is_told_with_the_progress_of_each_node_and_the_repeated_line(self):
        self.follow_failure("outage", "n3-lags", [write(1), {"sleep": "2s"}],
                            "n3 never caught up: it stayed at index 5", "UNAVAILABLE",
                            "Kept logging n3, .* rejected <entry>", r"n1 at \d\d.* n3 at 5")

    def click(self, selector):
        self.browser.find_element("css selector", selector).click()

    def text_in_view(self, selector):
        element = self.browser.find_element("css selector", selector)
        box = self.browser.execute_script("return arguments[0].getBoundingClientRect()", element)
        self.assertTrue(0 <= box["top"] < box["bottom"] <= HEIGHT - BROWSER_BARS, (selector, box))
        return element.text

    def serve(self):
        server = self.enterContext(self.start("serve", "--listen=127.0.0.1:0"))
        self.addCleanup(server.terminate)
        return next(found[0] for line in server.stdout if (found := re.search(r"http://127\.0\.0\.1:\d+", line)))

    def test_a_report_links_to_log_lines_and_its_campaign_as_a_file_and_when_served(self):
        self.build("sometimes-stale")
        self.target(name="kvd", status="/status", command=[
            "sh", "-c", 'seq -f "chatter %g" 300 >&2; echo "ERROR the cache is old" >&2; exec "$@"', "sh",
            "${binary}", "${node}", "${ip}", "${first.ip}", "${data}"])
        self.expect(1, *self.campaign(self.scenario(write(1), write(2), READ, nodes=3)))
        report = next(self.root.glob("store/campaigns/*/*/00001/report.html"))
        for url in report.as_uri(), f"{self.serve()}/{report.relative_to(self.root)}":
            with self.subTest(url):
                self.browser.get(url)
                self.assert_first_screen("commands", f"ordeal replay {report.parent} ",
                                         f"ordeal shrink {report.parent} --regression", "cannot receive from")
                self.assertNotRegex(self.browser.page_source, r"\bRUN\b")

                self.browser.find_element("partial link text", "n2:303").click()
                self.assertRegex(self.text_in_view(":target"), r"\d\.\d{3} s\s*n2/stderr.log:303\s*ERROR the cache")
                self.assert_first_screen("log-line", "n2/stderr.log:302 chatter 300")

                self.browser.get(url)
                invoked = re.search(r"Invoked at ([\d.]+ s)", self.browser.find_element("css selector", ".told").text)
                self.click(".told a")
                self.assertIn(invoked[1], self.text_in_view(".moment"))

                self.click("nav a")
                self.click("#campaign")
                self.assertIn("night", self.browser.title)

    def test_the_explorer_reaches_every_process_and_sorts_its_keys(self):
        workload = {"name": "register", "keys": 12, "mix": {"cas": 0}}
        self.simulate(0, self.plan(2, clients=90, rate=300, workload=workload))
        self.expect(0, "report", "store/latest", "--at=1s")
        events = map(json.loads, (self.root / "store/latest/history.jsonl").read_text().splitlines())
        call = next(event for event in events if event["process"] == 89)
        self.browser.get(f"{(self.root / 'store/latest/report.html').as_uri()}#event-{call['index']}")
        keys = self.browser.find_element("css selector", ".controls select").text.split()
        self.assertEqual(keys[:13], ["all", *map(str, range(12))])
        self.browser.execute_script("""
            const pen = CanvasRenderingContext2D.prototype, fill = pen.fillText;
            window.labels = [];
            pen.fillText = function (text, x, y) {
              if (y < this.canvas.clientHeight) labels.push(text);
              fill.call(this, text, x, y);
            };""")
        self.click(".controls option")
        self.click("button[title='Show the whole time range']")
        self.assertIn("process 89", self.text_in_view(".told"))
        self.browser.execute_script("document.querySelector('.lanes').scrollTop = 88 * 24; onresize()")
        self.assertIn("process 89", self.browser.execute_script("return labels"))
        self.assert_first_screen("explorer", "All operations of the run")

    def test_a_green_search_says_what_it_tried_and_how_long_it_should_be(self):
        self.expect(0, "campaign", "general", "--target=raftd", "--budget=15s", "--seed=1", "--deterministic")
        self.open_campaign()
        self.assert_first_screen("green", "^raftd no new failure", "sha256", r"elections [1-9]", r"crashes [1-9]",
                                 r"snapshots \d", r"membership changes \d", r"--budget \d+[mh]", "Never reached")


if __name__ == "__main__":
    if not importlib.util.find_spec("selenium") or not shutil.which("chromedriver"):
        print("skipped: chromium-driver and python3-selenium are not installed")
        sys.exit(77)
    main()
