/** The code that runs in a site's server and client processes. */
@NullMarked
package io.triadmq.bench.site.process;

import org.jspecify.annotations.NullMarked;
