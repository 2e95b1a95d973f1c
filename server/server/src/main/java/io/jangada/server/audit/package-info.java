/**
 * The audit log. {@link io.jangada.server.audit.CallAudit} describes a call and {@link
 * io.jangada.server.audit.RefusalAuditor} what is refused before a call. {@link
 * io.jangada.server.audit.AuditLog} queues their lines and writes them.
 */
@NullMarked
package io.jangada.server.audit;

import org.jspecify.annotations.NullMarked;
