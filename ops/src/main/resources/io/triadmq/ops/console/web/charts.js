// Draws each element marked data-chart from the JSON at that address, and keeps it current.
import uPlot from './uplot.js';

const PERIOD_MILLIS = 5000;
const HEIGHT = 140;
const COLOURS = ['#0d9488', '#3b82f6', '#f59e0b', '#a855f7', '#ef4444', '#64748b'];
// Whole steps only, because a label is rounded: steps of 0.25 would read 0.3, 0.5, 0.8.
const STEPS = Array.from({length: 16}, (unused, power) => [1, 2, 5].map(digit => digit * 10 ** power)).flat();
const range = document.getElementById('range');
const language = document.documentElement.lang;
const compact = new Intl.NumberFormat(language, {notation: 'compact', maximumFractionDigits: 1});
const exact = new Intl.NumberFormat(language, {maximumFractionDigits: 1});
// Times are in the console's zone, like all other times on the page.
const zone = document.querySelector('.zone').textContent;

function clock(withSeconds) {
    const options = {hour: '2-digit', minute: '2-digit', second: withSeconds ? '2-digit' : undefined, hourCycle: 'h23'};
    try {
        return new Intl.DateTimeFormat(language, {...options, timeZone: zone});
    } catch (unknownZone) {
        return new Intl.DateTimeFormat(language, options);
    }
}
const minutes = clock(false);
const seconds = clock(true);

class Chart {
    constructor(element) {
        this.element = element;
        this.unit = 'percent' in element.dataset ? '%' : '';
        new ResizeObserver(() => this.plot?.setSize(this.size())).observe(element);
    }

    size() {
        return {width: this.element.clientWidth, height: HEIGHT};
    }

    // The chosen range, or as much of it as the console has sampled, but at least two minutes.
    span() {
        const {from, to, times} = this.chart;
        return [Math.max(from, Math.min(times[0], to - 120)), to];
    }

    async refresh() {
        const answer = await fetch(`${this.element.dataset.chart}?minutes=${range.value}`, {headers: {'X-Poll': '1'}});
        this.chart = await answer.json();
        const series = this.chart.series.filter(each => each.values.some(value => value !== null));
        const data = [this.chart.times, ...series.map(each => each.values)];
        const names = JSON.stringify(series.map(each => each.name));
        if (names === this.names) {
            this.plot?.setData(data);
            return;
        }
        this.names = names;
        this.plot?.destroy();
        this.plot = series.length > 0 ? new uPlot(this.options(series), data, this.element) : null;
    }

    options(series) {
        const colour = name => () => getComputedStyle(this.element).getPropertyValue(name);
        const axis = {stroke: colour('--muted'), font: '11px system-ui, sans-serif', ticks: {show: false}};
        return {
            ...this.size(),
            padding: [8, 16, 0, 0],
            cursor: {y: false, drag: {x: false}},
            scales: {
                x: {range: () => this.span()},
                y: {range: (plot, min, max) => [0, this.unit ? 100 : Math.max(1, max * 1.15)]},
            },
            axes: [
                {...axis, size: 24, incrs: [60, 120, 300, 600, 900, 1800], grid: {show: false},
                    values: (plot, times) => times.map(time => minutes.format(time * 1000))},
                {...axis, size: 44, space: 24, incrs: this.unit ? [25] : STEPS, grid: {stroke: colour('--line'), width: 1},
                    values: (plot, values) => values.map(value => compact.format(value) + this.unit)},
            ],
            series: [
                {label: ' ', value: (plot, time) => time === null ? '' : seconds.format(time * 1000)},
                ...series.map((each, i) => ({
                    label: each.name,
                    stroke: COLOURS[i],
                    fill: series.length <= 2 ? COLOURS[i] + '1a' : undefined,
                    width: 2,
                    points: {show: plot => plot.data[i + 1].filter(value => value !== null).length < 3},
                    // Without the cursor the legend shows the newest value.
                    value: (plot, value, line, index) => this.text(index === null ? plot.data[line].at(-1) : value),
                })),
            ],
        };
    }

    text(value) {
        return value === null || value === undefined ? '–' : exact.format(value) + this.unit;
    }
}

const charts = [...document.querySelectorAll('[data-chart]')].map(element => new Chart(element));

// A failed request leaves the chart as it is; the next one tries again.
function refreshAll() {
    return Promise.allSettled(charts.map(chart => chart.refresh()));
}

async function poll() {
    if (!document.hidden) {
        await refreshAll();
    }
    setTimeout(poll, PERIOD_MILLIS);
}

if (charts.length > 0) {
    range.value = sessionStorage.getItem('range') ?? range.value;
    range.addEventListener('change', () => {
        sessionStorage.setItem('range', range.value);
        refreshAll();
    });
    poll();
}
