/**
 * The server's side of the web console. {@link ConsoleRoutes} serves the page and the calls of
 * {@link ConsoleApi}, behind the checks of {@link ConsoleRoutes}. Most calls are those of the JSON
 * gateway. The console adds {@link ClusterStateReader} for the cluster view. The browser code is in
 * the module {@code web}.
 */
@NullMarked
package io.jangada.server.console;

import org.jspecify.annotations.NullMarked;
