// Applies the color theme before the page is first drawn, to avoid a flash of wrong colors.
(() => {
  const KEY = "starling-theme";
  const CHOICES = ["auto", "light", "dark"];

  function read() {
    try {
      const chosen = localStorage.getItem(KEY);
      return CHOICES.includes(chosen) ? chosen : "auto";
    } catch {
      return "auto"; // storage is disabled
    }
  }

  function apply(choice) {
    document.documentElement.dataset.theme = choice;
    document.dispatchEvent(new CustomEvent("theme", { detail: choice }));
  }

  globalThis.starlingTheme = {
    current: read,
    next() {
      const choice = CHOICES[(CHOICES.indexOf(read()) + 1) % CHOICES.length];
      try {
        localStorage.setItem(KEY, choice);
      } catch {
        // The choice is kept until the page is closed.
      }
      apply(choice);
      return choice;
    },
  };
  apply(read());
})();
