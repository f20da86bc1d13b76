/** The benchmark of a whole site: its events, their cost, and the report. */
@NullMarked
package io.triadmq.bench.site;

import org.jspecify.annotations.NullMarked;
