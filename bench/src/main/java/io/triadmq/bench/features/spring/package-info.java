/** The rows of the Spring Boot starter. */
@NullMarked
package io.triadmq.bench.features.spring;

import org.jspecify.annotations.NullMarked;
