// The geometric median of a few points (SPEC.md, section 8). The operations and their order
// are the same as in node/core/aggregate/geometric_median.cc, which explains the method.
//
// The results are bit-identical, because JavaScript's numbers are IEEE 754 doubles. + - * / and
// Math.sqrt round correctly, and engines must not reorder or combine operations. Do not use
// Math.hypot or ** here, because their rounding is not specified.

const MOST_STEPS = 100;
const MOST_HALVINGS = 10;
const SHORT_STEP = 1e-7;
// Data points are whole numbers, so a position this close to one is equal to it, except for
// rounding.
const SAME_POINT = 1e-7;
// A pull that exceeds the weight of a data point by less than this is a rounding error.
const TIE = 1e-9;
// Two sums of distances with a smaller relative difference are equal, except for rounding.
const ROUNDING = 1e-12;

// The pull of the data points on a position. Each one at another position pulls with force 1.
// `here` counts the data points at the position itself.
function pullAt(position, points, d) {
  const pull = { direction: new Float64Array(d), strength: 0, inverseDistances: 0, here: 0 };
  for (let row = 0; row < points.length; row += d) {
    let squares = 0;
    for (let c = 0; c < d; ++c) {
      const difference = points[row + c] - position[c];
      squares = squares + difference * difference;
    }
    const distance = Math.sqrt(squares);
    if (distance <= SAME_POINT) {
      pull.here = pull.here + 1;
      continue;
    }
    const inverse = 1 / distance;
    pull.inverseDistances = pull.inverseDistances + inverse;
    for (let c = 0; c < d; ++c) {
      pull.direction[c] = pull.direction[c] + (points[row + c] - position[c]) * inverse;
    }
  }
  pull.strength = lengthOf(pull.direction);
  return pull;
}

function lengthOf(vector) {
  let squares = 0;
  for (const component of vector) squares = squares + component * component;
  return Math.sqrt(squares);
}

function mean(points, d) {
  const sum = new Float64Array(d);
  for (let row = 0; row < points.length; row += d) {
    for (let c = 0; c < d; ++c) sum[c] = sum[c] + points[row + c];
  }
  const count = points.length / d;
  return sum.map((component) => component / count);
}

function sumOfDistances(points, position) {
  const d = position.length;
  let sum = 0;
  for (let row = 0; row < points.length; row += d) {
    let squares = 0;
    for (let c = 0; c < d; ++c) {
      const difference = points[row + c] - position[c];
      squares = squares + difference * difference;
    }
    sum = sum + Math.sqrt(squares);
  }
  return sum;
}

// Second derivatives of the sum of distances, lower triangle, row-major.
// REQUIRES: no data point at the position.
function curvatureAt(position, points) {
  const d = position.length;
  const curvature = new Float64Array(d * d), unit = new Float64Array(d);
  for (let row = 0; row < points.length; row += d) {
    let squares = 0;
    for (let c = 0; c < d; ++c) {
      unit[c] = points[row + c] - position[c];
      squares = squares + unit[c] * unit[c];
    }
    const distance = Math.sqrt(squares);
    for (let c = 0; c < d; ++c) unit[c] = unit[c] / distance;
    for (let a = 0; a < d; ++a) {
      for (let b = 0; b <= a; ++b) {
        const identity = a === b ? 1 : 0;
        curvature[a * d + b] = curvature[a * d + b] + (identity - unit[a] * unit[b]) / distance;
      }
    }
  }
  return curvature;
}

// Solves matrix * x = right by Cholesky's decomposition, and stores x in `right`. `matrix` has the
// lower triangle and is overwritten. Returns false if the matrix is not positive definite.
function solve(matrix, right) {
  const d = right.length;
  for (let a = 0; a < d; ++a) {
    for (let b = 0; b <= a; ++b) {
      let rest = matrix[a * d + b];
      for (let c = 0; c < b; ++c) rest = rest - matrix[a * d + c] * matrix[b * d + c];
      if (a === b && !(rest > 0)) return false;
      matrix[a * d + b] = a === b ? Math.sqrt(rest) : rest / matrix[b * d + b];
    }
  }
  for (let a = 0; a < d; ++a) {
    for (let c = 0; c < a; ++c) right[a] = right[a] - matrix[a * d + c] * right[c];
    right[a] = right[a] / matrix[a * d + a];
  }
  for (let a = d - 1; a >= 0; --a) {
    for (let c = a + 1; c < d; ++c) right[a] = right[a] - matrix[c * d + a] * right[c];
    right[a] = right[a] / matrix[a * d + a];
  }
  return true;
}

const moved = (position, move) => position.map((component, c) => component + move[c]);

// Weiszfeld's step leads to position + direction / inverseDistances. Data points at the position
// itself reduce it (Vardi and Zhang).
function weiszfeldMove(pull) {
  const share = 1 - pull.here / pull.strength;
  return pull.direction.map((component) => share * (component / pull.inverseDistances));
}

// Newton's step, halved until its result is at least as good as Weiszfeld's step; else that step.
function bestMove(points, position, pull) {
  const weiszfeld = weiszfeldMove(pull);
  if (pull.here > 0) return weiszfeld;
  let newton = pull.direction.slice();
  if (!solve(curvatureAt(position, points), newton)) return weiszfeld;
  const toBeat = sumOfDistances(points, moved(position, weiszfeld));
  for (let halvings = 0; halvings <= MOST_HALVINGS; ++halvings) {
    const sum = sumOfDistances(points, moved(position, newton));
    if (sum <= toBeat + ROUNDING * toBeat) return newton;
    newton = newton.map((component) => component / 2);
  }
  return weiszfeld;
}

// The distinct data points that are medians, because the pull of the others is at most their
// weight. Row-major.
function mediansAmong(points, d) {
  const medians = [];
  for (let row = 0; row < points.length; row += d) {
    const point = points.subarray(row, row + d);
    let seen = false;
    for (let known = 0; known < medians.length && !seen; known += d) {
      seen = point.every((component, c) => component === medians[known + c]);
    }
    if (seen) continue;
    const pull = pullAt(point, points, d);
    if (pull.strength <= pull.here + TIE) medians.push(...point);
  }
  return Float64Array.from(medians);
}

// The point with the minimum sum of Euclidean distances to the rows of `points`, a Float64Array of
// whole numbers with d columns and at least one row.
export function geometricMedian(points, d) {
  // Comes first, because the iteration converges slowly towards data points. The medians are a
  // convex set, so the mean of some medians is a median.
  const medians = mediansAmong(points, d);
  if (medians.length > 0) return mean(medians, d);

  let position = mean(points, d);
  for (let step = 0; step < MOST_STEPS; ++step) {
    const pull = pullAt(position, points, d);
    if (pull.strength <= pull.here) break;
    const move = bestMove(points, position, pull);
    position = moved(position, move);
    if (lengthOf(move) <= SHORT_STEP) break;
  }
  return position;
}
