/**
 * The rules of a broker, as typed requests and outcomes. The subpackages group them by subject: {@code messaging},
 * {@code catalog}, {@code access} and {@code upkeep}. No service knows a frame, a connection or a response code.
 *
 * <p>{@code service} and {@code cluster} are grouped by the same subjects. A package of {@code service} holds the
 * rules, and its counterpart in {@code cluster} makes the requests to other servers.
 *
 * <table>
 *   <caption>The subjects</caption>
 *   <tr><th>subject<th>in {@code service}<th>in {@code cluster}
 *   <tr><td>{@code messaging}
 *       <td>Sends, transactions, timers, pulls, POP, consumer offsets and queries. {@code stale} detects an offset from
 *           an earlier life of its queue, {@code start} chooses where a consumer group begins, and {@code backlog}
 *           defines unfinished work.
 *       <td>Registers at the NameServers, and forwards requests from followers to the leader.
 *   <tr><td>{@code catalog}
 *       <td>The cluster's members, topics and consumer groups: this broker group's {@code copy}, the {@code owner}'s
 *           decisions, and {@code layout} changes.
 *       <td>Founds or joins a cluster, copies the catalog between broker groups, and takes it over.
 *   <tr><td>{@code upkeep}
 *       <td>Retention, backups, clocks, the members of the broker group, drains, upgrades and conditions.
 *       <td>Joins a broker group, and spreads leaders over machines.
 *   <tr><td>{@code access}<td>Users, rights and quotas.<td>
 * </table>
 *
 * <p>{@code service.outcome} has the results that all services report. {@code cluster.peer} has the requests between
 * the nodes of one broker group.
 */
@NullMarked
package io.triadmq.broker.service;

import org.jspecify.annotations.NullMarked;
