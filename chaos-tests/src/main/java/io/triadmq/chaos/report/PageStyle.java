package io.triadmq.chaos.report;

/** The style sheet of the HTML reports. */
final class PageStyle {
    static final String CSS = """
            body { font: 15px/1.45 system-ui, sans-serif; color: #1c2733; background: #fff; margin: 0 auto;
                   max-width: 1080px; padding: 24px }
            h1 { font-size: 24px; margin: 0 0 4px } h2 { font-size: 19px; margin: 36px 0 6px }
            h3 { font-size: 15px; margin: 20px 0 2px }
            .verdict { padding: 14px 18px; border-radius: 6px; margin: 16px 0; font-size: 17px }
            .verdict.held { background: #e3f4e6 } .verdict.broken { background: #fde3e1 }
            .verdict.weak { background: #fdf1d6 }
            .tiles { display: flex; gap: 12px; flex-wrap: wrap } .tiles div { flex: 1; border: 1px solid #d8dfe6;
                   border-radius: 6px; padding: 8px 14px; min-width: 170px }
            .tiles b { display: block; font-size: 22px; font-variant-numeric: tabular-nums }
            code, pre { font: 13px/1.4 ui-monospace, monospace; background: #f2f4f7; border-radius: 4px }
            code { padding: 1px 4px } pre { padding: 10px; overflow-x: auto; white-space: pre-wrap }
            table { border-collapse: collapse; width: 100%; font-size: 14px }
            th { text-align: left; border-bottom: 2px solid #c7d0d9; padding: 4px 8px }
            td { border-bottom: 1px solid #e4e9ee; padding: 4px 8px; vertical-align: top }
            td.number, th.number { text-align: right; font-variant-numeric: tabular-nums; white-space: nowrap }
            td.name { white-space: nowrap; font-weight: 600 }
            .status { white-space: nowrap; font-weight: 600 } .status.held { color: #1a7f37 }
            .status.broken { color: #c4261d } .status.not_judged, .status.inconclusive { color: #8a6100 }
            .small { color: #5b6b7b; font-size: 13px }
            figure { margin: 12px 0 } figcaption { font-size: 14px; color: #3b4a59; margin-bottom: 2px }
            svg { width: 100%; height: auto } .plot { fill: #fafbfc; stroke: #d8dfe6 }
            .fault { fill: #f3a79e; opacity: .38 } .grid { stroke: #e4e9ee } .axis { font-size: 11px; fill: #5b6b7b }
            .line { fill: none; stroke-linejoin: round; stroke-linecap: round }
            .legend { margin: -12px 0 18px 52px }
            .label { font-size: 10px; fill: #7c2c22 }
            .ok { fill: #2f6fbb } .info { fill: #e08a00 } .fail { fill: #c4261d }
            .node0 { fill: #a9cbe8 } .node1 { fill: #f2d08b } .node2 { fill: #b5dcb0 } .node3 { fill: #d9c0e8 }
            .node4 { fill: #f0bcb4 } .reign { font-size: 11px; fill: #1c2733 }
            .key span { display: inline-block; width: 10px; height: 10px; margin: 0 4px 0 12px }
            """;

    private PageStyle() {}
}
