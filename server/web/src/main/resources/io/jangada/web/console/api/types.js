// The JSON that a member sends. Every 64-bit number is a string: compute with BigInt, and convert only for a chart.

/**
 * The response to a poll. ClusterState.java documents the fields.
 * @typedef {object} ClusterState
 * @property {string} clusterId
 * @property {number} clusterVersion
 * @property {string} self
 * @property {string} timeMillis
 * @property {string} reportsAgeMillis
 * @property {boolean} gatewayEnabled
 * @property {Access} access
 * @property {Member[]} members
 * @property {{revision: string, compactRevision: string, keys: string, bytes: string, quotaBytes: string}} store
 * @property {History[]} histories
 * @property {{accountBytes: string, kinds: {kind: string, usedBytes: string, maxBytes: string, waitingCalls: number}[]}} memory
 * @property {Counters} counters
 * @property {TimelineEvent[]} timeline
 */

/** @typedef {{authEnabled: boolean, user: string, expired: boolean, unrestricted: boolean, readable: KeyRange[], writable: KeyRange[]}} Access */
/** @typedef {{key: string, end: string}} KeyRange */
/** @typedef {{id: string, cause: string, forkRevision: string, firstRevision: string, timeMillis: string}} History */
/** @typedef {{id: string, name: string, peerUrls: string[], clientUrls: string[], voter: boolean, learner: boolean, release: string, refused: boolean, report?: Report}} Member */
/** @typedef {{role: string, term: string, leader?: string, commitIndex: string, appliedIndex: string, caughtUp: boolean, storeBytes: string, alarms: string[], followers: Follower[], storage?: StorageHealth, notReady?: {cause: string, reason: string, stage?: string}, backup?: BackupReport, standby?: StandbyReport, historyAlarms?: HistoryAlarm[]}} Report */
/** @typedef {{kind: string, text: string, unhealthy: boolean}} HistoryAlarm */
/** @typedef {{state: string, source?: string, revision: string, sourceRevision: string, lagMillis: string, refusesReads: boolean, hasProblem: boolean, problem?: string}} StandbyReport */
/** @typedef {{uploading: boolean, failing: boolean, lagMillis: string, newestRevision?: string, newestTimeMillis?: string, lastFullTimeMillis?: string, lastVerifiedTimeMillis?: string, target?: string, error?: string}} BackupReport */
/** @typedef {{damagedEntries: number, repairedEntries: string, scrubPasses: string, awaitsSnapshot: boolean}} StorageHealth */
/** @typedef {{id: string, matchIndex: string, lag: string, responsive: boolean, appliedLag?: string}} Follower */
/** @typedef {{clockMillis: string, reads: string, writes: string, requestLatency: Histogram, fsyncLatency: Histogram}} Counters */
/** @typedef {{boundsSeconds: number[], counts: string[], sumNanos: string}} Histogram */
/** @typedef {{sequence: string, timeMillis: string, kind: string, member: string, name: string, number: string}} TimelineEvent */
/** @typedef {{revision: string, entries?: KeyEntry[], next?: string}} KeyPage */
/** @typedef {{name: string, folder?: boolean, keys: string, version?: string, mod_revision?: string, lease?: string}} KeyEntry */

/**
 * A version of a key, as the etcd API sends it. Bytes are base64, and a field with its default value is absent.
 * @typedef {{key: string, value?: string, create_revision?: string, mod_revision: string, version?: string, lease?: string}} KeyValue
 */
/** @typedef {{type?: 'DELETE', kv: KeyValue}} WatchEvent */
/** @typedef {{key: string, range_end?: string}} Span */

export {};
