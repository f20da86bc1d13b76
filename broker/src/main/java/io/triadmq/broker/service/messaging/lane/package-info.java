/**
 * Finds the messages that wait for lanes, for lag, retention and conditions. A <em>lane</em> is a consumer group that gets the messages
 * whose property {@code lane} has its name. Its <em>parent</em> gets those without the property. A message that names a lane which its
 * parent lacks is <em>unclaimed</em>. The reads themselves need only the {@code LaneRule}.
 */
@NullMarked
package io.triadmq.broker.service.messaging.lane;

import org.jspecify.annotations.NullMarked;
