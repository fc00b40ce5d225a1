"""The manual builds as a site without a warning, and loads nothing from other servers."""

import re
import subprocess
import tempfile
import unittest
from pathlib import Path

RUN = Path(__file__).resolve().parents[2] / "tools/site/run"
FOREIGN = re.compile(r"""(?:<\w[^>]* src=|<link [^>]*href=|url\(|@import )["']?(?:https?:)?//\S+""")


class Site(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.site = Path(cls.enterClassContext(tempfile.TemporaryDirectory()))
        subprocess.run([RUN, "build", "--site-dir", cls.site], check=True)

    def test_nothing_comes_from_another_server(self):
        for file in [*self.site.rglob("*.html"), *self.site.rglob("*.css")]:
            self.assertEqual(FOREIGN.findall(file.read_text()), [], file)

    def test_the_readme_is_the_first_page(self):
        self.assertIn('<a href="start/TUTORIAL/">', (self.site / "index.html").read_text())

    def test_a_block_with_the_mark_of_its_test_is_code(self):
        page = (self.site / "operate/SETUP/index.html").read_text()
        self.assertIn('<code class="language-sh">decentctl init', page)


if __name__ == "__main__":
    unittest.main()
