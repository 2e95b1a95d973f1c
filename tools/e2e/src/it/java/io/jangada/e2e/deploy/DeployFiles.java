package io.jangada.e2e.deploy;

import io.jangada.e2e.support.JangadaCommand;

import java.nio.file.Path;

/** The files in the repository's folder {@code deploy}. */
final class DeployFiles {
    static final Path ROOT = JangadaCommand.cloneLauncher().resolveSibling("deploy");
    static final Path COMPOSE = ROOT.resolve("compose/compose.yaml");
    static final Path CHART = ROOT.resolve("helm/jangada");
    static final Path PROMETHEUS = ROOT.resolve("prometheus");
    static final Path DASHBOARD = ROOT.resolve("grafana/jangada.json");

    private DeployFiles() {}
}
