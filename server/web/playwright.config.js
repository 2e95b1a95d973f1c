import { existsSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { defineConfig } from '@playwright/test';

/** Returns the browser that JANGADA_CHROMIUM names, or else a Chromium on the PATH. The headless shell takes half the CPU. */
function findChromium() {
  const directories = (process.env.PATH ?? '').split(delimiter);
  const onPath = ['chromium-headless-shell', 'chromium'].flatMap((name) => directories.map((directory) => join(directory, name)));
  const path = process.env.JANGADA_CHROMIUM ?? onPath.find(existsSync);
  if (!path) throw new Error('no chromium on the PATH; install it, or set JANGADA_CHROMIUM to a Chromium or Chrome binary');
  return path;
}

export default defineConfig({
  testDir: 'e2e',
  outputDir: 'target/browser-output',
  // ./check counts the tests in this report.
  reporter: [['list'], ['junit', { outputFile: 'target/browser-reports/TEST-browser.xml' }]],
  forbidOnly: true,
  retries: 0,
  workers: 1,
  timeout: 180_000,
  expect: { timeout: 30_000 },
  use: {
    actionTimeout: 30_000,
    screenshot: 'only-on-failure',
    launchOptions: {
      executablePath: findChromium(),
      args: ['--disable-gpu', '--disable-quic', '--disable-background-networking', '--disable-component-update'],
    },
  },
});
