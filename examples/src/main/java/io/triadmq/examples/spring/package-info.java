/** The client in a Spring Boot application. */
@NullMarked
package io.triadmq.examples.spring;

import org.jspecify.annotations.NullMarked;
