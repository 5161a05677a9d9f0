#!/usr/bin/python3
"""Uses the pages of `ordeal serve` on a laptop's screen: serve_browser_test.py ORDEAL

It uses the distribution's Python, which has Selenium. ORDEAL_SCREENSHOTS names a directory for pictures of the pages.
"""
import importlib.util
import os
import re
import shutil
import sys
import urllib.request

from browser_test import BROWSER_BARS, HEIGHT, VISIBLE_TEXT, WIDTH
from verdict_laws_test import READ, Project, main, write


class ServedPages(Project):
    """The store has a campaign in which run 2 of 2 has a stale read."""

    def setUp(self):
        from selenium import webdriver
        super().setUp()
        self.target(name="kvd", status="/status")
        self.build("sometimes-stale")
        self.expect(1, *self.campaign(self.scenario(write(1), name="writes"),
                                      self.scenario(write(1), write(2), READ, name="reads", nodes=3)))
        server = self.enterContext(self.start("serve", "--listen=127.0.0.1:0"))
        self.addCleanup(server.terminate)
        self.address = next(found[0] for line in server.stdout if (found := re.search(r"http://[\d.]+:\d+", line)))
        options = webdriver.ChromeOptions()
        for flag in ("headless", "no-sandbox", "disable-background-networking", "no-proxy-server",
                     "host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1"):
            options.add_argument("--" + flag)
        options.add_experimental_option(
            "mobileEmulation", {"deviceMetrics": {"width": WIDTH, "height": HEIGHT - BROWSER_BARS, "pixelRatio": 1,
                                                  "mobile": False, "touch": False}})
        service = webdriver.chrome.service.Service(shutil.which("chromedriver"))
        self.browser = self.enterContext(webdriver.Chrome(service=service, options=options))

    def find(self, selector):
        return self.browser.find_elements("css selector", selector)

    def follow(self, element):
        from selenium.webdriver.support import expected_conditions, wait
        address = self.browser.current_url
        element.click()
        wait.WebDriverWait(self.browser, 60).until(expected_conditions.url_changes(address))

    def first_screen(self, name):
        if directory := os.environ.get("ORDEAL_SCREENSHOTS"):
            self.browser.save_screenshot(f"{directory}/serve-{name}.png")
        self.assertLessEqual(self.browser.execute_script("return document.documentElement.scrollWidth"), WIDTH)
        return " ".join(self.browser.execute_script(VISIBLE_TEXT).split())

    def search(self, text, verdict="any"):
        from selenium.webdriver.support.select import Select
        Select(self.find("select")[0]).select_by_visible_text(verdict)
        field = self.find("[name=failure]")[0]
        field.clear()
        field.send_keys(text)
        self.follow(self.find("button")[0])

    def form_and_plans(self):
        form = [self.find(f"[name={name}]")[0].get_property("value") for name in ("failure", "verdict")]
        return *form, sorted(cell.text.strip("./").removesuffix(".yaml") for cell in self.find("td:nth-child(3)"))

    def test_the_front_page_counts_the_bugs_and_leads_to_the_first(self):
        self.build()
        self.target(name="kvd", nodes=1)
        self.expect(2, *self.campaign("storm", seeds=None, seed=2))
        self.browser.get(self.address)
        self.assertRegex(self.first_screen("front"),
                         "1 bug in the last 2 campaigns: 1 new, 0 recurring, 0 known new Open first: .*stale"
                         ".* kvd .*sha256 [0-9a-f]{12}.* too short to mean much .* kvd .*sha256 [0-9a-f]{12}")
        self.assertEqual(self.find("tbody tr:first-child .share .valid"), [])
        self.follow(self.find("#bugs a")[0])
        self.assertRegex(self.browser.current_url, "/#bug-.")
        self.assertRegex(self.first_screen("campaign"), "stale read")
        self.browser.back()
        self.follow(self.browser.find_element("link text", "night"))
        self.assertRegex(self.find("main")[0].text, r"(?s)at least --budget (\w+)\..*Next\n.* campaign .*--budget \1\n")

    def test_the_form_and_the_rows_agree_after_back_and_forward(self):
        self.browser.get(self.address + "/runs")
        states = [("", "", ["reads", "writes"]), ("N1 RETURNED 1", "", ["reads"]), ("stale", "valid", [])]
        self.assertEqual(self.form_and_plans(), states[0])
        self.assertEqual(sorted(cell.text for cell in self.find("td:nth-child(2)")), ["1", "2"])
        self.first_screen("runs")
        for state in states[1:]:
            self.search(state[0], state[1] or "any")
            self.assertEqual(self.form_and_plans(), state)
        for move, state in ("back", 1), ("back", 0), ("forward", 1):
            getattr(self.browser, move)()
            self.assertEqual(self.form_and_plans(), states[state], move)

    def test_every_link_of_the_served_pages_leads_to_a_page(self):
        links = set()
        for page in "/", "/runs", "/campaigns", "/now", *(
                f"/store/{directory.relative_to(self.root / 'store')}/"
                for pattern in ("*/2*", "*/2*/0*") for directory in self.root.glob("store/campaigns/" + pattern)):
            self.browser.get(self.address + page)
            links.update(self.browser.execute_script("return [...document.links].map(link => link.href)"))
        self.assertGreater(len(links), 15)
        client = urllib.request.build_opener(urllib.request.ProxyHandler({}))
        for link in links:
            self.assertTrue(link.startswith(self.address + "/"), link)
            with self.subTest(link), client.open(link) as response:
                self.assertNotIn(b"No runs found", response.read())


if __name__ == "__main__":
    if not importlib.util.find_spec("selenium") or not shutil.which("chromedriver"):
        print("skipped: chromium-driver and python3-selenium are not installed")
        sys.exit(77)
    main()
