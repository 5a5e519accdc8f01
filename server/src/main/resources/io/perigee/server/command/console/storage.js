// Disk, log and retention of the replicas of a broker.

import {badge, column, h, numbers, table, wide} from './dom.js';
import * as format from './format.js';

const LOW_FREE_PERCENT = 15;

function freeSpace(free, {diskUsedBytes}) {
  // A replica reports no size before its first measurement.
  if (free + diskUsedBytes === 0) {
    return format.bytes(null);
  }
  const percent = Math.floor(100 * free / (free + diskUsedBytes));
  const text = `${format.bytes(free)}, ${percent} %`;
  return percent < LOW_FREE_PERCENT ? badge('warn', text) : text;
}

function retention(timeMs, {retentionLengthBytes}) {
  const bounds = [timeMs > 0 && format.millis(timeMs), retentionLengthBytes > 0 && format.bytes(retentionLengthBytes)];
  return bounds.filter(Boolean).join(' or ') || 'for ever';
}

/** Replicas that are silent, or of a version that reports no storage, have no row. */
export function storageTable(storage, replicas) {
  const rows = storage.map((own) => ({...replicas.find(({id}) => id === own.id), ...own}));
  const steps = rows.some(({storedSteps, refusedSteps}) => storedSteps + refusedSteps > 0) ?
    [wide(numbers('Steps stored', 'storedSteps')), wide(numbers('Steps refused', 'refusedSteps'))] : [];
  return rows.length > 0 && [h('h3', 'Storage'), table([
    column('Role', 'role'), wide(numbers('Id', 'id')), wide(column('Address', 'address')),
    numbers('Free space', 'diskFreeBytes', freeSpace), numbers('Log size', 'logLengthBytes', format.bytes),
    column('Retention', 'retentionTimeMs', retention), wide(numbers('Delayed messages', 'delayedMessages')), ...steps,
    ...rows.some(({logOrderReaders}) => logOrderReaders > 0) ?
      [numbers('Log-order readers', 'logOrderReaders'), numbers('Largest lag', 'logOrderLagBytes', format.bytes)] : [],
  ], rows)];
}
