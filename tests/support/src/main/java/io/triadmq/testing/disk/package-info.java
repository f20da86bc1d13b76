/**
 * A file system for tests, over real files. {@code DiskMount} intercepts each operation, and a {@code DiskModel} decides what the
 * operation does. Start at {@code FaultyDisk} for delays and I/O errors, or at {@code ForgetfulDisk} for power cuts.
 */
@NullMarked
package io.triadmq.testing.disk;

import org.jspecify.annotations.NullMarked;
