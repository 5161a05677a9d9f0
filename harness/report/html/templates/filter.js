// After Back, a browser restores the text that was typed last, although the rows are those of the page's address.
addEventListener("pageshow", (event) => event.persisted && document.forms[0].reset());
