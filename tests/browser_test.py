#!/usr/bin/python3
"""Opens the pages of a campaign and of its runs on a laptop's screen: browser_test.py ORDEAL

It uses the distribution's Python, which has Selenium. ORDEAL_SCREENSHOTS names a directory for pictures of the pages.
"""
import importlib.util
import os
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
        for flag in "headless", "no-sandbox", "disable-background-networking", "host-resolver-rules=MAP * ~NOTFOUND":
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
