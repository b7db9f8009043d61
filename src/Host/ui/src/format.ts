export const unitsPerQuil = 8_000_000_000n;

/** Formats units as QUIL exactly, with at least four decimals, like the command line. */
export function quil(units: string | bigint): string {
  const value = BigInt(units);
  const whole = value / unitsPerQuil;
  const part = (value % unitsPerQuil) * 10n ** 12n / unitsPerQuil;
  return `${whole}.${part.toString().padStart(12, "0").replace(/0{1,8}$/, "")}`;
}

/** Q32.32 with two decimals. */
export function score(value: string): string {
  const fixed = BigInt(value);
  const part = ((fixed & 0xffff_ffffn) * 100n) >> 32n;
  return `${group((fixed >> 32n).toString())}.${part.toString().padStart(2, "0")}`;
}

/** Groups digits in threes with non-breaking spaces. */
export function group(digits: string | number): string {
  return String(digits).replace(/\B(?=(\d{3})+(?!\d))/g, "\u00a0");
}

export function bytes(value: number): string {
  const units = ["B", "KiB", "MiB", "GiB", "TiB"];
  let at = 0;
  while (value >= 1024 && at < units.length - 1) {
    value /= 1024;
    at++;
  }
  return `${at === 0 ? value : value.toFixed(1)} ${units[at]}`;
}

/** Below a minute with one decimal, so that a countdown is seen to run. */
export function seconds1(seconds: number): string {
  return seconds < 60 ? `${seconds.toFixed(1)} s` : duration(seconds);
}

export function duration(seconds: number): string {
  const s = Math.floor(seconds);
  if (s < 60) return `${s} s`;
  if (s < 3600) return `${Math.floor(s / 60)} min ${s % 60} s`;
  if (s < 86400) return `${Math.floor(s / 3600)} h ${Math.floor(s % 3600 / 60)} min`;
  return `${Math.floor(s / 86400)} d ${Math.floor(s % 86400 / 3600)} h`;
}

export function short(hash: string): string {
  return hash.slice(0, 8);
}

export function shortPeer(id: string): string {
  return id.length > 14 ? `…${id.slice(-8)}` : id;
}

export function who(name: string, address: string): string {
  return name === "" ? short(address) : name;
}

/** Date and time in the viewer's time zone, like the command line: 2026-01-31 17:05:09. */
export function time(timestamp: string): string {
  const at = new Date(timestamp);
  return [at.getFullYear(), at.getMonth() + 1, at.getDate()].map(twoDigits).join("-")
    + `\u00a0${[at.getHours(), at.getMinutes(), at.getSeconds()].map(twoDigits).join(":")}`;
}

function twoDigits(value: number): string {
  return String(value).padStart(2, "0");
}
