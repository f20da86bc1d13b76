package io.triadmq.ops.console.web;

import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;

/**
 * The rows of a list page, filtered by the user's search text and divided into pages.
 *
 * @param find the case-insensitive text that names must contain; empty matches all
 * @param system whether the page lists system topics or consumer groups instead of those of applications
 * @param range says which of the matching rows this page has; empty if it has all of them
 * @param first the link to the first page; empty on that page
 * @param next the link to the next page; empty on the last page
 */
public record FilteredRows<T>(String find, boolean system, List<T> rows, String range, String first, String next) {
    /** The page size. It also limits the load, because some lists query the brokers for each row. */
    private static final int MAX_ROWS = 100;

    public static <T> FilteredRows<T> among(Collection<T> rows, Function<T, String> nameOf, ConsoleRequest request) {
        String find = request.field("find");
        String lower = find.toLowerCase(Locale.ROOT);
        List<T> found = rows.stream()
                .filter(row -> nameOf.apply(row).toLowerCase(Locale.ROOT).contains(lower))
                .toList();
        int lastPage = Math.max(0, found.size() - 1) / MAX_ROWS;
        int page = Math.min(request.number("page"), lastPage);
        int begin = page * MAX_ROWS;
        int end = Math.min(found.size(), begin + MAX_ROWS);
        return new FilteredRows<>(
                find,
                request.wantsSystem(),
                found.subList(begin, end),
                lastPage == 0 ? "" : request.say("rowRange", begin + 1, end, found.size()),
                page == 0 ? "" : request.with("page", "0"),
                page == lastPage ? "" : request.with("page", Integer.toString(page + 1)));
    }

    /** Converts only the rows that are shown, so the function may be expensive. */
    public <U> FilteredRows<U> map(Function<T, U> detailed) {
        return new FilteredRows<>(find, system, rows.stream().map(detailed).toList(), range, first, next);
    }
}
