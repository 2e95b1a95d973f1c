/**
 * The target in an S3 bucket. Start with {@link io.jangada.backup.archive.s3.S3Target}. No other
 * package uses the AWS SDK.
 */
@NullMarked
package io.jangada.backup.archive.s3;

import org.jspecify.annotations.NullMarked;
