// The JSON of the playground process. The Java records of the same names document the fields.

/**
 * @typedef {{term: number, label: string}} Entry
 * @typedef {{compacted: number, last: number, entries: Entry[], synced: number, commit: number, applied: number}} LogView
 * @typedef {{voters: string[], outgoing: string[], learners: string[]}} Configuration
 * @typedef {{name: string, next: number, match: number}} Progress
 * @typedef {{value: number, slowDisk: boolean, syncing: boolean, pendingReads: number, download: string}} DriverState
 *
 * @typedef {object} ServerView
 * @property {string} id
 * @property {string} name
 * @property {'RUNNING' | 'STOPPED' | 'POWERED_OFF' | 'REMOTE'} condition
 * @property {'FOLLOWER' | 'PRE_CANDIDATE' | 'CANDIDATE' | 'LEADER' | null} role
 * @property {number} term
 * @property {string | null} votedFor
 * @property {string | null} leader
 * @property {string[]} votes
 * @property {number} electionAtMicros
 * @property {Configuration} configuration
 * @property {LogView} log
 * @property {Progress[]} peers
 * @property {DriverState | null} driver
 *
 * @typedef {object} MessageContent
 * @property {string} type
 * @property {'PRE_VOTE' | 'VOTE' | 'APPEND' | 'HEARTBEAT' | 'SNAPSHOT' | 'CLIENT'} topic
 * @property {'REQUEST' | 'ACCEPTED' | 'REFUSED'} direction
 * @property {number} entries
 * @property {string} meaning
 * @property {{name: string, value: string}[]} fields
 *
 * @typedef {{id: number, from: string, to: string, sentAt: number, arrivesAt: number, lostAt: number | null, content: MessageContent}} MessageView
 *
 * @typedef {object} Frame
 * @property {number} at
 * @property {number} clockMicros
 * @property {ServerView[]} servers
 * @property {string[][]} cutLinks
 * @property {number[]} comparisons
 * @property {{invariant: string, sentence: string} | null} violation
 * @property {{server: string, input: string, outputs: string[]} | null} step
 *
 * @typedef {{at: number, tone: 'INFO' | 'SUCCESS' | 'WARNING' | 'ACTION', text: string}} LogEvent
 * @typedef {{from: number, until: number, frames: Frame[], messages: MessageView[], events: LogEvent[], elections: number[]}} Timeline
 * @typedef {{at: number, type: string, target: number}} Action
 * @typedef {{version: number, scene: string, seed: number, servers: number, diskMillis: number, lossPercent: number, actions: Action[]}} Run
 * @typedef {{id: string, title: string, steps: {at: number, title: string, text: string}[]}} Scene
 * @typedef {{kind: 'failure' | 'recording', title: string, notes: string[], end: number, electionTimeoutMaxMicros: number}} Summary
 * @typedef {{id: string, summary: Summary, step: number, window: number}} OpenFile
 * @typedef {{length: number, window: number, actions: number, servers: number, fileBytes: number}} Limits
 * @typedef {{version: number, electionTimeoutMaxMicros: number, limits: Limits, scenes: Scene[], file: OpenFile | null}} Session
 */

export {};
