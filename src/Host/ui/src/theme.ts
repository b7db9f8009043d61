import { Store } from "./store";

const [key, root, system] = ["quil-theme", document.documentElement, matchMedia("(prefers-color-scheme: dark)")];
const current = () => localStorage.getItem(key) ?? (system.matches ? "dark" : "light");

export const theme = new Store(root.dataset.theme = current());

export function switchTheme(): void {
  localStorage.setItem(key, theme.value === "dark" ? "light" : "dark");
  theme.set(root.dataset.theme = current());
}

system.addEventListener("change", () => theme.set(root.dataset.theme = current()));
