/**
 * Chooses the cluster of a command. A <em>context</em> is a named cluster: its NameServers, its TLS files, and the source
 * of a user's secret.
 */
@NullMarked
package io.triadmq.ops.cli.context;

import org.jspecify.annotations.NullMarked;
