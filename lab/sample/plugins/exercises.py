"""The sample hospital's desks in the yearly exercise."""

from lab.exercises.programme import Role
from lab.exercises.workplace import ExercisesPlugin
from lab.sample.workplaces import WORKPLACES

PLUGIN = ExercisesPlugin(
    WORKPLACES, injects={"angry": "registration", "twice": "cashier", "journalist": Role.COMMAND.value}
)
