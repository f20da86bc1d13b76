/** Reads and edits the lines of a settings file. It knows no setting. */
@NullMarked
package io.triadmq.broker.config.syntax;

import org.jspecify.annotations.NullMarked;
