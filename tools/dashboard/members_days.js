// The costs by day and member of GET /v1/members, as sums and as CSV.

export const utcDay = (unixMs) => new Date(unixMs).toISOString().slice(0, 10);

// If calls have no price, a sum of 0 is no information.
export const hasCost = (sum) =>
  sum.cost_usd !== null && (sum.cost_usd > 0 || sum.unpriced_calls === 0);

/** The sum of all members for each day. `rows` name the models that can have contributed. */
export function byDay(days, rows = []) {
  const sums = new Map();
  for (const one of days) {
    const day = utcDay(one.day_unix_ms);
    const sum = sums.get(day) ??
      { day, prompt_tokens: 0, completion_tokens: 0, unpriced_calls: 0, cost_usd: null, models: [] };
    for (const key of ['prompt_tokens', 'completion_tokens', 'unpriced_calls', 'cost_usd']) {
      if (one[key] !== null) sum[key] = (sum[key] ?? 0) + one[key];
    }
    const used = rows.filter((row) => row.member === one.member && row.last_round_unix_ms >= one.day_unix_ms);
    sum.models.push(...used.map((row) => row.model));
    sums.set(day, sum);
  }
  return [...sums.values()];
}

// Spreadsheets would run a text that begins with these characters as a formula.
function field(value) {
  const text = String(value);
  const safe = /^[=+\-@\t\r]/.test(text) ? `'${text}` : text;
  return /[",\r\n]/.test(safe) ? `"${safe.replaceAll('"', '""')}"` : safe;
}

export function daysAsCsv(days) {
  const lines = [
    ['day', 'agent', 'rounds', 'prompt_tokens', 'completion_tokens', 'cost_usd', 'unpriced_calls'],
    ...[...days].sort((a, b) => a.day_unix_ms - b.day_unix_ms).map((one) => [
      utcDay(one.day_unix_ms), one.member, one.rounds, one.prompt_tokens, one.completion_tokens,
      hasCost(one) ? one.cost_usd : 'unknown', one.unpriced_calls,
    ]),
  ];
  return lines.map((line) => `${line.map(field).join(',')}\r\n`).join('');
}
