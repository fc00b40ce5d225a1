// Explains a failed round from the fields of the node's report and status.

import { getOnce } from '../api.js';
import { namesInRoster } from '../names.js';
import { delay } from '../retries.js';
import { byCause } from '../trouble.js';

const HEALTH_DELAY_MS = 1200;  // members report their health each second
const MAX_WAIT_MS = 3000;

const REPAIRS = new Map([
  ['rejected_key', 'replace the API key'],
  ['region', 'choose a provider that serves this region'],
  ['no_credit', 'add credit'],
  ['unknown_model', 'correct the name of the model'],
  ['wrong_api', 'correct the address of the model'],
  ['proxy', 'correct the proxy'],
  ['unreachable', 'start the model\'s server'],
]);

// The node names a hosted provider, and gives the address of any other server.
const isHosted = (provider) => /^[a-z]+$/.test(provider ?? '') && !['localhost', 'exec'].includes(provider);

// A round with a winner can lack members too, but has failed for another reason.
const causesOfFailure = ({ decent }) => (decent?.winner === null ? decent.causes ?? [] : []);

/** Returns {message, original}. The report names members, but the user knows the models of these `members`. */
export function failureInWords(error, members) {
  const causes = byCause(causesOfFailure(error).map(({ missing, agents, cause }) =>
    ({ agents, cause, part: missing === 'answer' ? 'answer' : 'scores' })));
  if (causes.length === 0) return { message: error.message };
  const label = namesInRoster(members).text, original = causes.map((one) => one.original).filter(Boolean).join('; ');
  if (members.length === 1 && !error.decent.check && causes[0].part === 'answer')
    return { message: `${label(members[0].name)} has not answered: ${causes[0].cause}`, original };
  const parts = causes.map(({ part, agents, cause }) => `no ${part} from ${agents.map(label).join(', ')}: ${cause}`);
  return { message: [error.decent.check ? 'the check has failed' : 'the council has no answer', ...parts].join('; '), original };
}

/** Resolves to null unless a missing member reports a fault that its operator must repair. */
export async function adviceOnSetup(error) {
  const causes = causesOfFailure(error);
  if (causes.length === 0) return null;
  await delay(HEALTH_DELAY_MS);
  const status = await getOnce('/v1/nodes', AbortSignal.timeout(MAX_WAIT_MS)).catch(() => null);
  const members = status?.node?.members ?? [];
  const faults = causes.flatMap(({ missing, agents }) => agents.map((name) => {
    const role = missing === 'answer' ? 'answer' : 'judge', named = (one) => one.name === name;
    return { name, cause: members.find(named)?.[`${role}_cause`], provider: status?.data.find(named)?.[`${role}_provider`] };
  }));
  const outages = faults.filter(({ cause, provider }) => cause === 'unreachable' && isHosted(provider));
  const providers = [...new Set(outages.map(({ provider }) => provider.replace(/^.|ai$/g, (letters) => letters.toUpperCase())))];
  const repairs = faults.filter((one) => REPAIRS.has(one.cause) && !outages.includes(one)).map(({ name, cause }) => `${name}: ${REPAIRS.get(cause)}`);
  return [
    ...providers.map((provider) => `${provider} is unreachable. Check the node's network, or try again later.`),
    repairs.length > 0 && `An operator must act before you try again (${repairs.join('; ')}).`,
  ].filter(Boolean).join(' ') || null;
}
