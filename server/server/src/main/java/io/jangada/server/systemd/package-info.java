/** Reports a member's state to systemd, with the protocol of sd_notify(3). */
@NullMarked
package io.jangada.server.systemd;

import org.jspecify.annotations.NullMarked;
