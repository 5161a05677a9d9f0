// The merged logs (log_tables.h). It uses no less-than sign or ampersand, so the page is well-formed XML.
(() => {
  const lines = [...document.querySelectorAll(".merged p")], marker = document.createElement("p");
  marker.className = "moment";
  const timeOf = line => parseFloat(/([-\d.]+) s$/.exec(line.firstChild.textContent)[1]);
  // #n1/stderr.log:17 leads to a line, and #at-4.2 to a time of the run.
  const follow = () => {
    const place = location.hash.slice(1), time = (/^at-([\d.]+)$/.exec(place) || [])[1];
    marker.remove();
    if (time) {
      marker.textContent = "▶ " + time + " s";
      document.querySelector(".merged").insertBefore(marker, lines.find(line => timeOf(line) > Number(time)) || null);
    }
    const shown = time ? marker : document.getElementById(place);
    if (shown) shown.scrollIntoView({block: "center"});
  };
  for (const box of document.querySelectorAll("input")) box.onchange = () => {
    for (const line of lines) if (line.id.startsWith(box.value + ":")) line.hidden = !box.checked;
    follow();
  };
  window.onhashchange = window.onload = follow;
})();
