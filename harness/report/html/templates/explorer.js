// The operation explorer (operation_explorer.h). It uses no less-than sign or ampersand, so the page is well-formed XML.
(() => {
  const data = JSON.parse(document.getElementById("operations").textContent);
  const box = document.getElementById("explorer"), canvas = box.querySelector("canvas");
  const told = box.querySelector(".told"), controls = box.querySelector(".controls");
  // The canvas stays in view and shows a part of the lanes, since browsers limit its height.
  const scroller = box.querySelector(".lanes"), lane = 24, top = 22, left = 110, tallest = 420;
  // ordeal serve shows a campaign as its directory, even before campaign.html exists.
  if (location.pathname.startsWith("/store/")) if (location.protocol !== "file:") {
    for (const link of document.querySelectorAll("#campaign")) link.setAttribute("href", "../");
  }
  let called = 0, event = 0;
  const all = data.operations.map(row => {
    const [after, took, events, more, process, node, key, kind, outcome, asked, answer, impossible] = row;
    called += after;
    event += events;
    return {from: called, to: took === null ? null : called + took, call: event, back: event + more, process, node, key, kind, outcome, impossible,
      asked: asked || data.kinds[kind], answer: answer || "ok"};
  });
  const first = Math.min(...all.map(one => one.from)), last = Math.max(...all.map(one => one.to || one.from));
  const chosen = {key: data.key, process: -1, kind: -1, outcome: -1};
  let from = first, to = last, picked = null, drawn = [], reveals = false;

  const element = (name, parent, text) => {
    const made = parent.appendChild(document.createElement(name));
    if (text !== undefined) made.textContent = text;
    return made;
  };
  const select = (name, entries) => {
    const label = element("label", controls, name + " "), list = element("select", label);
    for (const [value, text] of [[-1, "all"], ...entries]) element("option", list, text).value = value;
    list.value = chosen[name];
    list.onchange = () => { chosen[name] = Number(list.value); reveals = picked !== null; draw(); };
    return list;
  };
  const numbered = names => names.map((name, at) => [at, name || "none"])
    .sort((a, b) => a[1].localeCompare(b[1], "en", {numeric: true}));
  const processes = [...new Set(all.map(one => one.process))].sort((a, b) => a - b);
  const lists = {
    key: select("key", numbered(data.keys)),
    process: select("process", processes.map(one => [one, one])),
    kind: select("kind", numbered(data.kinds)),
    outcome: select("outcome", [[1, "ok"], [2, "fail"], [3, "info"]]),
  };
  const button = (text, title, act) => {
    const made = element("button", controls, text);
    made.type = "button";
    made.title = title;
    made.onclick = () => { act(); draw(); };
  };
  const zoom = (factor, centre) => {
    const length = Math.min(Math.max((to - from) * factor, 50), (last - first) * 1.1 + 50);
    const share = (centre - from) / (to - from);
    from = centre - length * share;
    to = from + length;
  };
  const move = length => { from += length; to += length; };
  button("+", "Zoom in", () => zoom(0.5, (from + to) / 2));
  button("−", "Zoom out", () => zoom(2, (from + to) / 2));
  button("◀", "Earlier", () => move((from - to) / 2));
  button("▶", "Later", () => move((to - from) / 2));
  button("Fit", "Show the whole time range", () => { from = first; to = last; });

  const seconds = time => (time / 1e6).toFixed(6) + " s";
  const clock = time => data.zero ? " (" + new Date(data.zero + time / 1e3).toISOString().slice(11, 23) + " UTC)" : "";
  const tell = one => {
    picked = one;
    const where = data.nodes[one.node] ? " at " + data.nodes[one.node] : "";
    const key = data.keys[one.key] ? ", key " + data.keys[one.key] : "";
    told.textContent = "process " + one.process + where + key + ": " + one.asked + " → " + one.answer +
      (one.impossible ? " ✗ impossible" : "") + ". Invoked at " + seconds(one.from) + clock(one.from) + ", event " +
      one.call + (one.to === null ? "; never completed." : "; completed at " + seconds(one.to) + clock(one.to) +
      ", event " + one.back + ".") + " ";
    if (document.getElementById("all-logs")) element("a", told, "Logs at that time").href = "logs.html#at-" + (one.from / 1e6).toFixed(6);
  };

  const draw = () => {
    const style = getComputedStyle(document.documentElement), colour = name => style.getPropertyValue("--" + name);
    const shown = all.filter(one => (one.to === null || one.outcome === 3 || one.to >= from) ? to >= one.from : false)
      .filter(one => Object.keys(chosen).every(name => chosen[name] === -1 || chosen[name] === one[name]));
    const lanes = [...new Set(shown.map(one => one.process))].sort((a, b) => a - b);
    const whole = top + lane * Math.max(lanes.length, 2) + 4, height = Math.min(whole, tallest);
    canvas.parentElement.style.height = whole + "px";
    if (reveals) scroller.scrollTop = lanes.indexOf(picked.process) * lane - height / 2;
    reveals = false;
    const width = canvas.parentElement.clientWidth, rowTop = row => top + row * lane - scroller.scrollTop;
    const ratio = window.devicePixelRatio || 1, pen = canvas.getContext("2d");
    canvas.width = width * ratio;
    canvas.height = height * ratio;
    canvas.style.height = height + "px";
    pen.scale(ratio, ratio);
    pen.font = "12px system-ui, sans-serif";
    pen.textBaseline = "middle";
    const x = time => left + (time - from) / (to - from) * (width - left);
    pen.fillStyle = colour("soft");
    const step = Math.pow(10, Math.ceil(Math.log10((to - from) / (width / 90))));
    for (let tick = Math.ceil(from / step) * step; to >= tick; tick += step) {
      pen.fillRect(x(tick), top - 6, 0.5, height);
      if (width - 60 > x(tick)) pen.fillText(parseFloat((tick / 1e6).toFixed(6)) + " s", x(tick) + 3, 8);
    }
    drawn = [];
    pen.save();
    pen.beginPath();
    pen.rect(left, top, width, height);
    pen.clip();
    for (const one of shown) {
      const row = lanes.indexOf(one.process);
      if (top - lane >= rowTop(row) || rowTop(row) > height) continue;
      const open = one.to === null || one.outcome === 3;
      const begin = Math.max(x(one.from), left - 4), end = open ? width + 4 : Math.max(x(one.to), begin + 2);
      const y = rowTop(row) + 2, wide = end - begin;
      const hue = one.impossible ? "red" : open ? "amber" : one.outcome === 2 ? "soft" :
        /^(read|get)$/.test(data.kinds[one.kind]) ? "green" : "blue";
      pen.fillStyle = pen.strokeStyle = colour(hue);
      pen.globalAlpha = one.impossible ? 0.45 : 0.22;
      pen.fillRect(begin, y, wide, lane - 5);
      pen.globalAlpha = 1;
      pen.lineWidth = one === picked || one.impossible ? 2.5 : 1;
      pen.setLineDash(open ? [5, 3] : []);
      pen.strokeRect(begin, y, wide, lane - 5);
      pen.fillStyle = colour("ink");
      const words = one.asked + " → " + one.answer + (one.impossible ? " ✗" : "");
      if (wide > 24) if (wide - 8 > pen.measureText(words).width) pen.fillText(words, begin + 5, y + 10);
      drawn.push({one, begin, end, y});
    }
    pen.restore();
    pen.fillStyle = colour("ink");
    lanes.forEach((process, row) => { if (rowTop(row) + 6 >= top) pen.fillText("process " + process, 0, rowTop(row) + 12); });
    if (lanes.length === 0) pen.fillText("No operations here. Pan or change the filters.", left + 8, top + 14);
  };

  const under = event => {
    const place = canvas.getBoundingClientRect(), x = event.clientX - place.left, y = event.clientY - place.top;
    return drawn.filter(one => one.end + 3 >= x ? x >= one.begin - 3 : false)
      .filter(one => y >= one.y ? one.y + lane >= y : false).pop();
  };
  let drag = null;
  canvas.onpointerdown = event => { drag = {x: event.clientX, moved: false}; canvas.setPointerCapture(event.pointerId); };
  canvas.onpointermove = event => {
    if (!drag) return;
    const by = drag.x - event.clientX;
    if (!drag.moved) if (4 > Math.abs(by)) return;
    move(by * (to - from) / (canvas.clientWidth - left));
    drag = {x: event.clientX, moved: true};
    draw();
  };
  canvas.onpointerup = event => {
    const hit = drag ? drag.moved ? null : under(event) : null;
    drag = null;
    if (hit) { tell(hit.one); draw(); }
  };
  canvas.onpointercancel = () => { drag = null; };
  canvas.onwheel = event => {
    if (!event.ctrlKey) return;
    event.preventDefault();
    const place = canvas.getBoundingClientRect(), share = (event.clientX - place.left - left) / (place.width - left);
    zoom(event.deltaY > 0 ? 1.25 : 0.8, from + share * (to - from));
    draw();
  };
  canvas.onkeydown = event => {
    const act = {ArrowLeft: () => move((from - to) / 8), ArrowRight: () => move((to - from) / 8),
      "+": () => zoom(0.5, (from + to) / 2), "-": () => zoom(2, (from + to) / 2)}[event.key];
    if (!act) return;
    event.preventDefault();
    act();
    draw();
  };

  const show = (begin, end) => { const edge = (end - begin) * 0.15 + 20; from = begin - edge; to = end + edge; };
  // #event-29311 leads to the operation with that event, from anywhere on the page.
  const follow = () => {
    const number = Number((/^#event-(\d+)$/.exec(location.hash) || [])[1]);
    if (!location.hash.startsWith("#event-")) return;
    const one = all.find(it => it.call === number || it.back === number);
    if (!one) { told.textContent = "Event " + number + " is outside the range shown here."; box.scrollIntoView(); return; }
    for (const name of Object.keys(lists)) lists[name].value = chosen[name] = name === "key" ? one.key : -1;
    const end = one.to || one.from, around = Math.max((end - one.from) * 4, 5000);
    show(one.from - around, end + around / 4);
    tell(one);
    reveals = true;
    box.scrollIntoView();
    draw();
  };
  const impossible = all.find(one => one.impossible ? one.key === data.key || data.key === -1 : false);
  if (data.from !== null) { if (data.to > first) show(Math.max(data.from, first), data.to); }
  else if (all.length > 300) show(first + (last - first) * 0.45, last - (last - first) * 0.45);
  told.textContent = "";
  if (impossible) { tell(impossible); reveals = true; }
  window.onhashchange = follow;
  window.onresize = scroller.onscroll = draw;
  matchMedia("(prefers-color-scheme: dark)").onchange = draw;
  draw();
  follow();
})();
